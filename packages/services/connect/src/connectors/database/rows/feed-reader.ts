import { entryOf } from '@gregor/base'
import { fieldOf, isList, perSchema, type StructSchema, type Value } from '@gregor/data'
import { type ReadHeaders, readOfHeaders, type Header, type SinkRecord } from '../../../kit/index.ts'
import type { Feed } from '../facts.ts'

const PARTS = ['name', 'schema', 'db', 'table']

/** Returns the position of an envelope's `source` field, followed by the positions of `PARTS` in that field. */
const positionsOf = perSchema(({ fields }: StructSchema): number[] => {
  const at = fields.findIndex(({ name }) => name === 'source')
  const block = fields[at]?.schema
  return block?.type === 'struct'
    ? [at, ...PARTS.map((part) => block.fields.findIndex(({ name }) => name === part))]
    : []
})

function partsOf({ valueSchema, value }: SinkRecord): (Value | undefined)[] {
  const at = valueSchema?.type === 'struct' ? positionsOf(valueSchema) : []
  const own = isList(value) ? value[at[0] ?? -1] : undefined
  if (own !== undefined && isList(own)) return [own[at[1]!], own[at[2]!], own[at[3]!], own[at[4]!]]
  const block = fieldOf(valueSchema, value, 'source')
  return PARTS.map((part) => block && fieldOf(block.schema, block.value, part)?.value)
}

const noParts: readonly (Value | undefined)[] = PARTS.map(() => undefined)
const textOf = (value: Value | undefined): string => (typeof value === 'string' ? value : '')

/** Tells where the records of one topic come from. A record usually has the same answer as the one before it. */
export class FeedReader {
  readonly #feeds = new Map<string, Feed>()
  #latest: { readonly parts: readonly (Value | undefined)[]; readonly feed: Feed } | undefined
  #latestRead: { readonly header: Header; readonly read: ReadHeaders } | undefined

  readOf({ headers }: SinkRecord): ReadHeaders | undefined {
    if (headers?.length !== 1) return readOfHeaders(headers)
    const header = headers[0]!
    if (this.#latestRead !== undefined && isSame(header, this.#latestRead.header)) return this.#latestRead.read
    const read = readOfHeaders(headers)
    // The value is copied, because it is a view of a whole fetch.
    if (read !== undefined)
      this.#latestRead = { header: { key: header.key, value: Uint8Array.from(header.value!) }, read }
    return read
  }

  feedOf(record: SinkRecord, read: ReadHeaders | undefined, isEnvelope: boolean): Feed {
    const parts = isEnvelope ? partsOf(record) : noParts
    const source = read?.source ?? ''
    const latest = this.#latest
    if (latest?.feed.source === source && latest.parts.every((part, at) => part === parts[at])) return latest.feed
    const [name, schema, db, table] = parts.map(textOf)
    const origin = isEnvelope ? `${name}.${schema || db}.${table}` : ''
    const feed = entryOf(this.#feeds, `${source} ${origin}`, () => ({ topic: record.origin.topic, source, origin }))
    this.#latest = { parts, feed }
    return feed
  }
}

function isSame({ key, value }: Header, other: Header): boolean {
  const bytes = other.value!
  if (key !== other.key || value?.length !== bytes.length) return false
  for (let at = 0; at < bytes.length; at++) if (value[at] !== bytes[at]) return false
  return true
}
