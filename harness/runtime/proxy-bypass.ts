/**
 * Keeps clients from sending their requests for a node to the user's HTTP proxy, which cannot reach it. With NODE_USE_ENV_PROXY,
 * `http.globalAgent` reads the exceptions only when Node starts, so a request then needs its own `http.Agent`.
 */

type Variables = { [name: string]: string | undefined }

/** Adds the hosts to the exceptions in these variables, if they name a proxy. Returns the function that removes them again. */
export function bypassProxy(hosts: readonly string[], variables: Variables = process.env): () => void {
  const before = { ...variables }
  const hasProxy = Object.keys(before).some((name) => /^(https?|all|grpc)_proxy$/i.test(name) && before[name])
  // Programs differ in which spelling they prefer, and gRPC reads neither if it has a list of its own.
  const names = hasProxy ? ['no_proxy', 'NO_PROXY', ...(before['no_grpc_proxy'] ? ['no_grpc_proxy'] : [])] : []
  const undos = names.map((name) => {
    const listed = before[name] || before['no_proxy'] || before['NO_PROXY']
    // Most programs understand `*` only if it stands alone.
    const extended = listed === '*' ? listed : [listed || [], hosts].flat().join()
    variables[name] = extended
    return () => {
      if (variables[name] !== extended) return // A cluster that started later still needs its exceptions.
      if (before[name] === undefined) delete variables[name]
      else variables[name] = before[name]
    }
  })
  return () => {
    for (const undo of undos) undo()
  }
}
