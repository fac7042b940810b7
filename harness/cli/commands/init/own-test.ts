/** `ordeal init --test` copies an example of docs/guide/test-your-own-code.md. */
import { EXIT } from '../../exit-codes.ts'
import { print } from '../../terminal/output.ts'
import { templateAt, writeIfNew } from '../templates.ts'
import type { PackageManager } from './package-manager.ts'

export function initTest(system: string, { add, exec }: PackageManager): number {
  const file = `${system}.test.mjs`
  const text = templateAt(`docs/examples/own-code/${system}.test.js`, withoutUsing)
  const packages = [...text.matchAll(/^import .*'(.+)'$/gm)].map(([, name]) => name).filter((name) => name !== 'ordeal')
  print(writeIfNew(file, text) ? `wrote ${file}\n` : `kept  ${file}, which was there already\n`)
  print('\nThe example fails until you fix the mistake that its comment names. Then put your own code in its place.\n')
  print(`  ${add} ${packages.join(' ')}\n  ${exec} vitest run ${file}\n`)
  return EXIT.valid
}

/** Node 22 has no `await using`. */
function withoutUsing(example: string): string {
  return example.replace(/await using (\w+)(.*)/, 'const $1$2\n  t.onTestFinished(() => $1.stop(), 120_000)')
}
