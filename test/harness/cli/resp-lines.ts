/**
 * The tests of `ordeal client-check` run this client of RespServer. Its argument chooses how it misreports outcomes.
 */
import { type Lie, respClient } from '../../support/resp-client.ts'
import { serveLines } from '../../support/serve-lines.ts'

await serveLines(respClient(process.env['ORDEAL_TARGET'] ?? '', process.argv[2] as Lie))
