/** Writes short histories as Jepsen does. */

/** Turns lines such as `0 :ok :read 1 :final? true` into the text of a history.edn. */
export function ednOf(ops: readonly string[]): string {
  return ops
    .map((op) => `${op.replace(/^(\S+) (\S+) (\S+) (.*)$/, '{:process $1, :type $2, :f $3, :value $4}')}\n`)
    .join('')
}

/** Returns the lines of operations that process 0 completes one after another. The default answer is the question. */
export function inTurn(...operations: readonly (readonly [asked: string, answered?: string])[]): string[] {
  return operations.flatMap(([asked, answered]) => [
    `0 :invoke ${asked}`,
    `0 :ok ${answered === undefined ? asked : `${asked.split(' ')[0]} ${answered}`}`,
  ])
}
