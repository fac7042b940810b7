/**
 * Speaks DynamoDB's JSON protocol to a local emulator. No AWS SDK is involved, so nothing searches for the user's
 * credentials or for an endpoint.
 */
import type { HttpCall } from '../coordination/http.ts'

export const CLIENT_PORT = 8000

/** The signature is a dummy. The emulator checks only its format, and AWS would reject it. */
const HEADERS = {
  'content-type': 'application/x-amz-json-1.0',
  'x-amz-date': '20200101T000000Z',
  authorization:
    'AWS4-HMAC-SHA256 Credential=ordeal/20200101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0',
}

/**
 * Sends one DynamoDB request. Resolves with undefined if a condition is false or the table to create already exists.
 */
export function send<Reply>(call: HttpCall, action: string, body: object): Promise<Reply | undefined> {
  return call('/', {
    method: 'POST',
    headers: { ...HEADERS, 'x-amz-target': `DynamoDB_20120810.${action}` },
    body,
    isRefusal: (status, reply) => status === 400 && /#(ConditionalCheckFailed|ResourceInUse)Exception/.test(reply),
  })
}
