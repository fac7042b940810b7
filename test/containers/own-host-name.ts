/**
 * Gives a test file its own host name. Test files share one container engine, and every run first removes the leftovers
 * of dead processes from its host. A file that examines such leftovers must therefore appear as a separate host.
 */
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

/** Returns a Node option that gives the process this host name. If it is given several times, the last one wins. */
export function hostNameOption(name: string): string {
  const code = `import os from 'node:os'; import { syncBuiltinESMExports } from 'node:module';
    os.hostname = () => ${JSON.stringify(name)}; syncBuiltinESMExports()`
  return `--import=data:text/javascript,${encodeURIComponent(code)}`
}

/**
 * Changes the host name of this test file's process and its children. The suffix is fixed, so that the file's next run
 * removes the leftovers of an aborted one.
 */
export function useOwnHostName(suffix: string): void {
  const name = `${os.hostname()}-${suffix}`
  os.hostname = () => name
  syncBuiltinESMExports()
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} ${hostNameOption(name)}`
}
