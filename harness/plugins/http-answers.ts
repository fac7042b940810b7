/** Decides what the answer of an HTTP store says about the outcome of an operation. */
import type { ClientRequest, Completion } from '../contracts/client.ts'
import { unlessThrown } from '../core/unless-thrown.ts'

/** An answer matches if it has one of these statuses, or if its body contains one of these texts. */
type Signs = readonly (number | string)[]

export type HttpAnswers = {
  /** Set this if a status of 2xx alone does not mean that a change was committed. */
  readonly acknowledged?: Signs
  /** The answers to a request that entered no log. After any other error, the outcome of a change is unknown. */
  readonly refused?: Signs
  /** The answers to a read of a key that holds nothing. The default is status 404. */
  readonly missing?: Signs
  /** Paths into JSON answers, such as 'data.value'. The defaults are the whole body, 'term', and 'role' or else 'state'. */
  readonly fields?: { readonly value?: string; readonly term?: string; readonly role?: string }
}

const QUOTED_CHARACTERS = 200

/** A request that changes nothing has failed, and so has one that was refused. Any other may yet take effect. */
export function unsuccessful(
  { f, value }: ClientRequest,
  code: string,
  message: string,
  isRefused = false,
): Completion {
  return { type: isRefused || f === 'read' || f === 'status' ? 'fail' : 'info', value, error: { code, message } }
}

export function completionOf(request: ClientRequest, status: number, body: string, answers: HttpAnswers): Completion {
  const { acknowledged = [status], refused = [], missing = [404], fields = {} } = answers
  const is = (signs: Signs) => signs.some((sign) => (typeof sign === 'number' ? sign === status : body.includes(sign)))
  const quoted = `status ${status}${body && `: ${body.slice(0, QUOTED_CHARACTERS)}`}`
  const error = (why = '') => unsuccessful(request, `HTTP_${status}`, why + quoted, is(refused))
  const field = (path?: string) =>
    fieldOf(
      body,
      path?.split('.').map((name) => (name === '{key}' ? `${request.key}` : name)),
    )
  if (request.f !== 'status' && is(refused)) return error()
  if (request.f === 'read' && is(missing)) return { type: 'ok', value: null }
  if (status >= 300) return error()
  if (request.f === 'status') {
    const term = field(fields.term ?? 'term')
    const role = fields.role === undefined ? (field('role') ?? field('state')) : field(fields.role)
    if (typeof term === 'number' && typeof role === 'string') return { type: 'ok', value: { term, role } }
    return error('the answer has no term or no role, so check `fields` of httpClient(); ')
  }
  if (request.f !== 'read') return is(acknowledged) ? { type: 'ok', value: request.value } : error()
  // An absent field is no missing key. The answer may be an error, and a write would then seem lost.
  const value = field(fields.value)
  // A struct that reports an error still has the field, with the zero value of its type.
  const isZero = value === null || value === 0 || (Array.isArray(value) && value.length === 0)
  if (isZero && fields.value && acknowledged.some((sign) => typeof sign === 'string') && !is(acknowledged))
    return error('the value is empty, and the answer matches neither `acknowledged` nor `missing` of httpClient(); ')
  if (value === null || typeof value === 'number') return { type: 'ok', value }
  if (Array.isArray(value)) return { type: 'ok', value: value.map(decoded) as number[] }
  return error('the answer has no number or list, so check `fields` and `missing` of httpClient(); ')
}

function fieldOf(body: string, path: readonly string[] = []): unknown {
  return decoded(path.reduce((inner, name) => (inner as Record<string, unknown> | null)?.[name], decoded(body)))
}

/** Most stores hold strings, so they return the number 7 as "7", and nothing as "". */
function decoded(value: unknown): unknown {
  return unlessThrown(() => (typeof value === 'string' ? JSON.parse(value || 'null') : value), value)
}
