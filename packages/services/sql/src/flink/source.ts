import type { Column } from '../engine/database.ts'
import type { TableDefinition } from '../tables/table.ts'
import {
  createTable,
  familyOf,
  flinkName,
  flinkType,
  intervalLiteral,
  type Options,
  precisionOf,
  timestampLiteral,
  untranslatable
} from './dialect.ts'

const ROW_TIME = '`__time`'

const metadata: Readonly<Record<string, string>> = {
  _partition: "INT METADATA FROM 'partition' VIRTUAL",
  _offset: "BIGINT METADATA FROM 'offset' VIRTUAL",
  _timestamp: "TIMESTAMP(3) METADATA FROM 'timestamp' VIRTUAL"
}

/** A lookup join waits until its table has been idle for this long, because the table may still be loading. */
const TABLE_IDLE_MS = 10_000

export interface EventTime {
  /** The name of a column of the Flink table, in quotes. */
  readonly column: string
  /** The same time as a DuckDB expression over the topic's columns. */
  readonly expression: string
}

export interface SourceSettings {
  readonly connection: Options
  readonly latenessMs: number
  readonly idleMs: number | 'never'
  /**
   * The start offsets of a stream, or the end offsets of a table at the time the job was translated. Indexed by
   * partition.
   */
  readonly offsets: readonly number[]
}

/** One use of a topic in a query. It declares only the columns that the query uses. */
export class Source {
  readonly name: string
  readonly table: TableDefinition
  /** A `table` holds the latest value of each key. The right side of an ASOF JOIN has the role `versions`. */
  role: 'stream' | 'table' | 'versions'
  eventTime: EventTime | undefined
  /** Set if a stream looks up rows in this table. */
  isInLookup = false
  /** The key columns that all versions of a row have in common. */
  versionKey: readonly string[] = []
  readonly #stored = new Map<string, string>()
  readonly #computed = new Map<string, (precision?: number) => string>()

  constructor(name: string, table: TableDefinition, role: 'stream' | 'table') {
    const { topic, wholeValue, envelope, schemas, fields = [] } = table
    if (wholeValue !== undefined) throw untranslatable(`the values of ${topic}, which are not JSON objects,`)
    if (envelope !== undefined) throw untranslatable(`the Debezium events of ${topic}`)
    if (schemas === 'registry' && !table.isDeclared)
      throw untranslatable(`the values of ${topic}, which use the schema registry,`)
    if (table.keyType === 'UUID') throw untranslatable(`the UUID keys of ${topic}`)
    // A guess only says when an inferred column must widen.
    const mapped = fields.find(({ path, names, guess }) => guess === undefined || names[0] !== path.at(-1))
    if (mapped) throw untranslatable(`the renamed, defaulted or encoded field ${mapped.names[0]} of ${topic}`)
    this.name = name
    this.table = table
    this.role = role
  }

  /** Flink's raw format reads numbers as Kafka's serializers write them. */
  get keyType(): string {
    return flinkType(this.table.keyType ?? 'VARCHAR')
  }

  /** Declares a column, and returns its quoted name. */
  use({ name, type }: Column): string {
    const quoted = flinkName(name)
    if (!this.table.columns.some((column) => column.name === name)) return this.useMetadata(name)
    if (familyOf(type) !== 'timestamp') {
      this.#stored.set(quoted, flinkType(type))
      return quoted
    }
    const parsed = flinkName(`__${name}`)
    this.#stored.set(quoted, 'STRING')
    this.#computed.set(parsed, (precision = precisionOf(type)) => parsedTimestamp(quoted, precision))
    return parsed
  }

  useMetadata(name: string): string {
    if (name !== '_key' && !Object.hasOwn(metadata, name)) throw untranslatable(`the column ${name}`)
    this.#stored.set(flinkName(name), metadata[name] ?? this.keyType)
    return flinkName(name)
  }

  /** Adds a column that Flink computes from the others, and returns its quoted name. */
  computeTime(sql: string): string {
    // One computed column cannot refer to another.
    const inlined = sql.replaceAll(/'[^']*'|(?:`[^`]*`)+/g, (token) => this.#computed.get(token)?.(6) ?? token)
    this.#computed.set(ROW_TIME, () => `CAST(${inlined} AS TIMESTAMP(3))`)
    return ROW_TIME
  }

  setEventTime(time: EventTime): void {
    if (this.role === 'table') throw untranslatable(`event time in the table ${this.table.topic}`)
    if ((this.eventTime ??= time).column !== time.column)
      throw untranslatable(`two different event times in ${this.table.topic}`)
  }

  /**
   * Returns a BIGINT expression that selects the entry in `offsets` for the record's partition. Partitions that were
   * added later get 0.
   */
  offsetIn(offsets: readonly number[], qualifier = ''): string {
    const cases = offsets.map((offset, partition) => `WHEN ${partition} THEN ${offset}`)
    return `CASE ${qualifier}${this.useMetadata('_partition')} ${cases.join(' ')} ELSE 0 END`
  }

  statements(settings: SourceSettings): string[] {
    const isTable = this.role === 'table'
    const watermark = this.#watermark(settings)
    if (isTable) this.useMetadata('_key')
    // Flink would read the encoded bytes as the key, whereas Gregor decodes them.
    if (this.table.hasKeySchema === true && this.#stored.has('`_key`'))
      throw untranslatable(`the keys of ${this.table.topic}, which use the schema registry,`)
    // The JSON format needs at least one field.
    if (!this.table.columns.some(({ name }) => this.#stored.has(flinkName(name)))) this.#stored.set('`__none`', 'INT')
    const lines = [
      ...[...this.#stored].map(([name, type]) => `${name} ${type}`),
      ...[...this.#computed].map(([name, sql]) => `${name} AS ${sql(name === this.eventTime?.column ? 3 : undefined)}`),
      ...(watermark === undefined ? [] : [`WATERMARK FOR ${watermark}`]),
      ...(isTable ? ['PRIMARY KEY (`_key`) NOT ENFORCED'] : [])
    ]
    const options = this.#options(settings, watermark !== undefined)
    if (this.role !== 'versions') return [createTable(this.name, lines, options)]
    const history = `${this.name}_history`
    const rank = `ROW_NUMBER() OVER (PARTITION BY ${this.versionKey.join(', ')} ORDER BY ${this.eventTime!.column} DESC)`
    const versions = `SELECT * FROM (SELECT *, ${rank} AS \`__rank\` FROM ${flinkName(history)}) WHERE \`__rank\` = 1`
    return [createTable(history, lines, options), `CREATE TEMPORARY VIEW ${flinkName(this.name)} AS\n${versions}`]
  }

  #watermark({ latenessMs, offsets }: SourceSettings): string | undefined {
    const column = this.eventTime?.column
    if (column !== undefined) return `${column} AS ${column} - ${intervalLiteral(latenessMs)}`
    if (!this.isInLookup) return undefined
    const time = this.useMetadata('_timestamp')
    // Flink only looks up the row that was valid at a given time. All versions are marked as valid from 1970, so the
    // lookup always returns the current row. The watermark holds the stream back until the table has been read to its
    // end.
    const offset = this.useMetadata('_offset')
    this.computeTime(`TO_TIMESTAMP_LTZ(LEAST(${offset}, 0), 3)`)
    const isLoaded = `${offset} + 1 >= ${this.offsetIn(offsets)}`
    return `${ROW_TIME} AS CASE WHEN ${isLoaded} THEN ${time} ELSE ${timestampLiteral(0)} END`
  }

  #options({ connection, idleMs, offsets }: SourceSettings, hasWatermark: boolean): Options {
    const isTable = this.role === 'table'
    const starts = offsets.map((offset, partition) => `partition:${partition},offset:${offset}`).join(';')
    const timeoutMs = isTable ? TABLE_IDLE_MS : idleMs
    return {
      connector: isTable ? 'upsert-kafka' : 'kafka',
      topic: this.table.topic,
      ...connection,
      'properties.isolation.level': 'read_committed',
      ...(!isTable && { 'scan.startup.mode': 'specific-offsets', 'scan.startup.specific-offsets': starts }),
      ...(hasWatermark && timeoutMs !== 'never' && { 'scan.watermark.idle-timeout': `${timeoutMs} ms` }),
      ...(this.#stored.has('`_key`') && { 'key.format': 'raw', 'value.fields-include': 'EXCEPT_KEY' }),
      ...(this.#stored.has('`_key`') && !isTable && { 'key.fields': '_key' }),
      'value.format': 'json',
      // Without this option, a single bad record that Gregor has already rejected would stop the job on every restart.
      'value.json.ignore-parse-errors': 'true'
    }
  }
}

/**
 * Converts a window's time from text to a timestamp. Flink's own cast accepts a date without a time, but does not
 * accept a UTC offset.
 */
export const windowTimestamp = (text: string): string =>
  `COALESCE(${parsedTimestamp(text, 3)}, TRY_CAST(${text} AS TIMESTAMP(3)))`

/** Accepts the same formats as Gregor: a T or a space before the time, and an optional UTC offset. */
function parsedTimestamp(text: string, precision: number): string {
  const cast = (local: string): string => `TRY_CAST(REPLACE(${local}, 'T', ' ') AS TIMESTAMP(${precision}))`
  const part = (group: number): string =>
    `REGEXP_EXTRACT(${text}, '^(.{11}[0-9:.]+)([+-]?)([0-9]{0,2}):?([0-9]{0,2})$', ${group})`
  const number = (group: number): string => `TRY_CAST('0' || ${part(group)} AS INT)`
  const minutes = `(${number(3)} * 60 + ${number(4)}) * CASE ${part(2)} WHEN '-' THEN 1 ELSE -1 END`
  const utc = cast(`REPLACE(${text}, 'Z', '')`)
  return `CASE WHEN ${text} LIKE '%Z' THEN ${utc} ELSE TIMESTAMPADD(MINUTE, ${minutes}, ${cast(part(1))}) END`
}
