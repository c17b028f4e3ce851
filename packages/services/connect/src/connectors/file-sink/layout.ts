import { fieldOf, JsonNumber, RecordError, temporalOf, type TypedValue } from '@gregor/data'
import type { KafkaOffset, SinkRecord } from '../../kit/index.ts'
import { localTimeIn, timePattern } from './local-time.ts'
import type { SinkSettings } from './settings.ts'

/** Spark, Hive and pyarrow skip a directory whose name starts with an underscore. */
const TOMBSTONES = '_tombstones'
/** DuckDB does not skip that directory, so these files must not match a pattern for the others, such as `*.parquet`. */
export const TOMBSTONES_EXTENSION = '.tombstones'
/** File systems limit a name to 255 bytes. S3 limits a key to 1,024 bytes, including the prefix and the file name. */
const NAME_BYTES_MAX = 255
const FIELDS_BYTES_MAX = 512
const [TIME_MIN, TIME_MAX] = [Date.parse('0001-01-02T00:00Z'), Date.parse('9999-12-31T00:00Z')]
const isoTime = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d(?::?\d\d)?)?)?$/

/** Decides in which directory, and under which name, a record is stored. */
export class Layout {
  readonly localTime: (ms: number) => number
  readonly #settings: SinkSettings
  readonly #below: (record: SinkRecord, timeMs: number) => string
  #last = { topic: '', below: '', directory: '' }

  constructor(settings: SinkSettings) {
    this.#settings = settings
    this.localTime = localTimeIn(settings.timeZone)
    this.#below = this.#partitioner()
  }

  /** Returns NaN if neither the directories nor the limits depend on the time. */
  timeOf(record: SinkRecord, nowMs: number): number {
    const { time, partitioner, limits } = this.#settings
    if (record.value === null || (partitioner.by !== 'time' && limits.spanMs === Infinity)) return NaN
    if (time === 'clock') return nowMs
    if (time === 'record') {
      const { timestamp = -1 } = record
      if (timestamp >= 0 && timestamp < TIME_MAX) return timestamp
      throw new RecordError('The record has no valid timestamp, which is needed to choose its file.')
    }
    const ms = millisOf(nestedField(record, time.field))
    if (ms > TIME_MIN && ms < TIME_MAX) return ms
    throw new RecordError(
      `The field ${time.field} (timestamp.field) is missing, or is not a timestamp, an ISO 8601 time or a number of milliseconds (not seconds) since 1970.`
    )
  }

  directoryOf(record: SinkRecord, timeMs: number): string {
    const { topic } = record
    const below = record.value === null ? TOMBSTONES : this.#below(record, timeMs)
    if (topic !== this.#last.topic || below !== this.#last.below) {
      this.#last = { topic, below, directory: below === '' ? safeName(topic) : `${safeName(topic)}/${below}` }
    }
    return this.#last.directory
  }

  /** Uses the record's original topic, because a transform may route several topics to the same name. */
  fileNameOf({ origin, value }: SinkRecord): string {
    return this.#stemOf(origin) + this.#settings.naming.extension + (value === null ? TOMBSTONES_EXTENSION : '')
  }

  /** Returns the path of the file that describes the read of a table which this record announces. */
  readPathOf(last: KafkaOffset): string {
    return `_reads/${this.#stemOf(last)}.read`
  }

  #stemOf({ topic, partition, offset }: KafkaOffset): string {
    const { delimiter, offsetDigits } = this.#settings.naming
    return [topic, partition, String(offset).padStart(offsetDigits, '0')].join(delimiter)
  }

  #partitioner(): (record: SinkRecord, timeMs: number) => string {
    const { partitioner } = this.#settings
    if (partitioner.by === 'fields') return (record) => fieldsPath(record, partitioner.fields)
    if (partitioner.by !== 'time')
      return partitioner.by === 'nothing' ? () => '' : (it) => `partition=${it.origin.partition}`
    const print = timePattern(partitioner.pattern)
    let last = { startMs: NaN, path: '' }
    return (_, timeMs) => {
      const startMs = Math.floor(this.localTime(timeMs) / partitioner.durationMs) * partitioner.durationMs
      if (startMs !== last.startMs)
        last = { startMs, path: print(startMs).split('/').filter(Boolean).map(safeName).join('/') }
      return last.path
    }
  }
}

/** Percent-encodes, as Hive does, any character that is unsafe in a single path segment. */
function safeName(text: string): string {
  // Converting to a Buffer and back replaces unpaired surrogates, which a URL cannot contain.
  const name = Buffer.from(text)
    .toString()
    .replaceAll(/[/\\\p{Cc}\ufffd-\uffff]|^\.(?=\.?$)/gu, (char) => (char === '.' ? '%2E' : encodeURIComponent(char)))
  if (name !== '' && Buffer.byteLength(name) <= NAME_BYTES_MAX) return name
  throw new RecordError(`The record's directory name must have between 1 and ${NAME_BYTES_MAX} bytes.`)
}

function nestedField({ valueSchema, value }: SinkRecord, path: string): TypedValue | undefined {
  let found: TypedValue | undefined = { schema: valueSchema, value }
  for (const name of path.split('.')) {
    if (found === undefined || found.value === null) break
    found = fieldOf(found.schema, found.value, name)
  }
  return found
}

function fieldsPath(record: SinkRecord, fields: readonly string[]): string {
  const names = fields.map((field) => {
    const value = nestedField(record, field)?.value
    if (value instanceof JsonNumber) return safeName(`${field}=${value.text}`)
    if (value === null || (value !== undefined && typeof value !== 'object')) return safeName(`${field}=${value}`)
    throw new RecordError(
      `The field ${field} (partition.field.name) is missing, or is not a string, number or boolean.`
    )
  })
  const path = names.join('/')
  if (Buffer.byteLength(path) <= FIELDS_BYTES_MAX) return path
  throw new RecordError(`The fields in partition.field.name produce a path longer than ${FIELDS_BYTES_MAX} bytes.`)
}

/** Returns NaN for a ten-digit number, which is probably in seconds. As milliseconds, it would be in early 1970. */
const unlessSeconds = (ms: number): number => (ms >= 1e9 && ms < 1e10 ? NaN : ms)

/** Text without a zone is read as UTC, so that the result does not depend on the broker. */
function millisOf(field: TypedValue | undefined): number {
  const value = field?.value
  if (value instanceof JsonNumber) return unlessSeconds(value.value)
  if (typeof value === 'number' || typeof value === 'bigint') {
    const temporal = field!.schema === null ? undefined : temporalOf(field!.schema)
    if (temporal === undefined) return unlessSeconds(Number(value))
    return temporal.kind === 'time' ? NaN : Number((BigInt(value) * temporal.nanos) / 1_000_000n)
  }
  if (typeof value !== 'string') return NaN
  if (/^-?\d+$/.test(value)) return unlessSeconds(Number(value))
  const [, date, time = '00:00', zone = 'Z'] = isoTime.exec(value) ?? []
  return date === undefined ? NaN : Date.parse(`${date}T${time}${zone.length === 3 ? `${zone}:00` : zone}`)
}
