/**
 * `jsonl`, one JSON object a line, ordeal's own history file (docs/guide/checking-a-history.md); `jepsen-json`, one array of ops.
 * Both have Jepsen's field names.
 */
import type { RecordedEvent } from '../history/recorded-event.ts'
import { JsonReader } from './json-reader.ts'
import { opsOfMaps } from './op-of-map.ts'

export function readJson(text: string): readonly RecordedEvent[] {
  return opsOfMaps(new JsonReader(text).items())
}
