import { isJsonObject, JsonNumber, parseJson } from '@gregor/data'
import type { TableReport } from '@gregor/jobs'
import type { KafkaRecord } from '@gregor/protocol'
import type { OffsetFields, SourceOffset } from '../kit/index.ts'

/** A record for partition 0 of the connector's state topic, which is compacted. */
export interface StateRecord {
  readonly key: Buffer
  readonly value: Buffer | null
}

/** The last state that a task reported for a table. It is only shown, so losing it does no harm. */
export interface StoredTable {
  /** The id of the connector, because a source's state topic outlives the connector. */
  readonly owner: string
  readonly task: number
  readonly table: TableReport
}

export interface StoredState {
  readonly offsets: SourceOffset[]
  /** The topics that the connector has used (KIP-558). */
  readonly topics: string[]
  /** The entries of `SinkContext.state` or `SourceBatch.state`. */
  readonly sinkState: Map<string, string>
  /** What a source's runtime remembers about unfinished reads of tables. */
  readonly reads: ReadonlyMap<string, string>
  readonly tables: StoredTable[]
}

const stateRecord = (
  kind: 'offset' | 'topic' | 'state' | 'read' | 'table',
  name: string,
  value: string | null
): StateRecord => ({
  key: Buffer.from(`${kind}:${name}`),
  value: value === null ? null : Buffer.from(value)
})

/** The fields of the partition are sorted, so that equal partitions have the same key. */
export const offsetRecord = ({ partition, offset }: SourceOffset): StateRecord =>
  stateRecord(
    'offset',
    fieldsText(Object.entries(partition).toSorted(([a], [b]) => (a < b ? -1 : 1))),
    offset === null ? null : fieldsText(Object.entries(offset))
  )

export const topicRecord = (topic: string, isUsed: boolean): StateRecord =>
  stateRecord('topic', topic, isUsed ? '{}' : null)

export const sinkStateRecord = (key: string, value: string | null): StateRecord => stateRecord('state', key, value)

export const readRecord = (key: string, value: object | undefined): StateRecord =>
  stateRecord('read', key, value === undefined ? null : JSON.stringify(value))

export const tableRecord = (owner: string, task: number, name: string, table: TableReport | undefined): StateRecord =>
  stateRecord('table', `${task}:${name}`, table ? JSON.stringify({ owner, task, table } satisfies StoredTable) : null)

/** Builds the state from those records that `replay` visits and whose keys start with `prefix`. */
export async function readStoredState(
  replay: (visit: (records: Iterable<KafkaRecord>) => void) => Promise<void>,
  prefix = ''
): Promise<StoredState> {
  const entries = new Map<string, string>()
  await replay((records) => {
    for (const { key, value } of records) {
      if (!String(key).startsWith(prefix)) continue
      if (value === null) entries.delete(String(key))
      else entries.set(String(key), value.toString())
    }
  })
  const ofKind = (kind: string): [string, string][] =>
    [...entries].flatMap(([key, value]) => (key.startsWith(`${kind}:`) ? [[key.slice(kind.length + 1), value]] : []))
  return {
    offsets: ofKind('offset').map(([partition, offset]) => ({
      partition: fieldsOf(partition),
      offset: fieldsOf(offset)
    })),
    topics: ofKind('topic').map(([name]) => name),
    sinkState: new Map(ofKind('state')),
    reads: new Map(ofKind('read')),
    tables: ofKind('table').map(([, text]) => JSON.parse(text) as StoredTable)
  }
}

export function fieldsText(fields: readonly [string, OffsetFields[string]][]): string {
  const members = fields.map(
    ([name, value]) => `${JSON.stringify(name)}:${typeof value === 'bigint' ? value : JSON.stringify(value)}`
  )
  return `{${members.join(',')}}`
}

/** An integer that does not fit exactly in a JavaScript number is returned as a bigint. */
export function fieldsOf(text: string): OffsetFields {
  const json = parseJson(text)
  if (!json.ok || !isJsonObject(json.value)) throw new Error(`A stored offset is not a JSON object: ${text}`)
  return Object.fromEntries(
    Array.from(json.value, ([name, value]) => {
      if (!(value instanceof JsonNumber)) return [name, value as string | boolean | null]
      const number = value.value
      return [name, Number.isSafeInteger(number) || !/^-?\d+$/.test(value.text) ? number : BigInt(value.text)]
    })
  )
}
