/** Turns a failed write to the disk into an error that explains to the user what to do. */
import { EnvironmentError } from '../../core/errors.ts'

const FULL: readonly string[] = ['ENOSPC', 'EDQUOT', 'EFBIG']

/** Returns the EnvironmentError STORE_FULL or STORE_UNWRITABLE for a failed write to `path`. */
export function storeError(path: string, cause: unknown): EnvironmentError {
  const errno = cause instanceof Error && 'code' in cause ? String(cause.code) : 'UNKNOWN'
  const facts = { path, errno }
  if (FULL.includes(errno)) {
    return new EnvironmentError('STORE_FULL', `no space left to write ${path} (${errno})`, {
      hint: 'Free some space, or choose another folder with --out. The history up to here is kept beside it.',
      facts,
      cause,
    })
  }
  return new EnvironmentError('STORE_UNWRITABLE', `cannot write ${path} (${errno})`, {
    hint: 'Choose a folder that you may write with --out, or change its permissions.',
    facts,
    cause,
  })
}
