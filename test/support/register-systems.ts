/** The client functions that the register conformance tests cover. Other functions need tests of their own. */
export const FUNCTIONS_WITH_LAWS: readonly string[] = ['read', 'write', 'cas']

/**
 * Returns whether the system's client has read, write or cas, so that the register conformance tests apply. A system
 * without registers, such as a broker, is tested by running its own workload.
 */
export function hasRegisters({ functions }: { readonly functions: readonly string[] }): boolean {
  return functions.some((f) => FUNCTIONS_WITH_LAWS.includes(f))
}
