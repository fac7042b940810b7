import { gunzipSync } from 'node:zlib'

/** Returns the text of a file or an archive, followed by the gzipped data that is packed into its pages. */
export function allTextOf(bytes: Buffer): string {
  const text = (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString('latin1')
  const packed = text.match(/H4sI[A-Za-z0-9+/=]+/g) ?? []
  return [text, ...packed.map((data) => `unpacked: ${gunzipSync(Buffer.from(data, 'base64'))}`)].join('\n')
}
