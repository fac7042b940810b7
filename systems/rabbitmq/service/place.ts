/** Parses the values of `--from` and `--to`. */
import { UsageError } from '../../../harness/core/errors.ts'

export type AmqpPlace = {
  readonly kind: 'queue' | 'exchange'
  readonly name: string
  readonly key?: string | undefined
}

export function parsePlace(option: string, text: string): AmqpPlace {
  const [isExchange, name = text, key] = /^exchange:([^:]*)(?::(.*))?$/s.exec(text) ?? []
  const fits = [name, key ?? ''].every((part) => Buffer.byteLength(part) <= 255)
  if (name !== '' && fits && (isExchange || !name.startsWith('amq.')))
    return { kind: isExchange ? 'exchange' : 'queue', name, key }
  throw new UsageError('BAD_OPTION', `${option} '${text}' names neither a queue nor an exchange`, {
    hint: "Give QUEUE, exchange:NAME or exchange:NAME:ROUTING_KEY. A name has 1 to 255 bytes, and a queue's cannot begin with 'amq.'.",
  })
}
