import type { Schema, Value } from '@gregor/data'
import { databasePlugins } from '../../../packages/services/connect/src/connectors/database/plugins.ts'
import {
  DataLossError,
  headersOfRead,
  type ReadMark,
  readOfHeaders,
  type Sink,
  type SinkRecord,
  type SinkWriter,
  type TopicHistory
} from '../../../packages/services/connect/src/kit/index.ts'
import { until } from '../../sql/support/patience.ts'
import { type TestContext, testContext } from './context.ts'
import { automatic, type Given, structOf, typed, upserts } from './database-sink.ts'
import { databasePassword, type TestDatabase } from './databases.ts'

export type SourceRow = Readonly<Record<string, Value>>
type Columns = Readonly<Record<string, Schema>>

const sourceBlock = structOf({ table: typed('string') })

/** A topic in memory, to which a test writes the change events and the read marks of one source table. */
export class TableTopic {
  readonly name: string
  readonly partitions: SinkRecord[][]
  readonly logStarts: number[]
  #starts: number[] = []
  #layout!: { names: string[]; key: readonly string[]; keySchema: Schema | null; envelope: Schema }

  constructor(name: string, partitions: number, columns: Columns, key: readonly string[] = ['id']) {
    this.name = name
    this.partitions = Array.from({ length: partitions }, () => [])
    this.logStarts = this.partitions.map(() => 0)
    this.alter(columns, key)
  }

  get ends(): number[] {
    return this.partitions.map(({ length }) => length)
  }

  alter(columns: Columns, key = this.#layout.key): void {
    const row = structOf(columns)
    const keySchema = key.length === 0 ? null : structOf(Object.fromEntries(key.map((name) => [name, columns[name]!])))
    const envelope = structOf({ before: row, after: row, source: sourceBlock, op: typed('string') })
    this.#layout = { names: Object.keys(columns), key, keySchema, envelope }
  }

  send(op: string, before: SourceRow | null, after: SourceRow | null, mark?: ReadMark): void {
    const { names, key: keyNames, keySchema, envelope } = this.#layout
    const row = after ?? before
    const valuesOf = (from: SourceRow | null, fields: readonly string[]) =>
      from && fields.map((name) => from[name] ?? null)
    const key = keySchema && valuesOf(row, keyNames)
    // As with a converter's bytes, the key's type has a say in its partition.
    const hash = Buffer.from(JSON.stringify([key?.map(String), key && keySchema])).reduce((sum, byte) => sum + byte, 0)
    const partition = key === null ? 0 : hash % this.partitions.length
    if (mark?.isFirst) this.#starts = this.ends
    const range = mark?.isLast
      ? { topicId: this.name, starts: this.#starts, isComplete: !mark.isIncomplete }
      : undefined
    const log = this.partitions[partition]!
    log.push({
      topic: this.name,
      keySchema: key && keySchema,
      key,
      valueSchema: envelope,
      value: [valuesOf(before, names), valuesOf(after, names), [this.name], op],
      headers: mark ? headersOfRead({ source: this.name, isFirst: mark.isFirst === true, range }) : [],
      origin: { topic: this.name, partition, offset: log.length }
    })
  }

  truncate(): void {
    this.send('t', null, null, { isFirst: true, isLast: true })
  }

  read(rows: readonly SourceRow[], last: ReadMark = {}): void {
    if (rows.length === 0) this.truncate()
    for (const [at, row] of rows.entries())
      this.send('r', null, row, { isFirst: at === 0, ...(at === rows.length - 1 && { isLast: true, ...last }) })
  }
}

/** Drives the tasks of a database sink as the runtime does, one partition at a time. */
export class Mirror {
  readonly #database: Pick<TestDatabase, 'url' | 'query'>
  readonly #topics: readonly TableTopic[]
  readonly #given: Given
  readonly #taskCount: number
  readonly #positions = new Map<string, number>()
  #tasks: { readonly writer: SinkWriter; readonly context: TestContext }[] = []
  #resets = 0
  /** Stands for a transform that filters records out. */
  passes: (record: SinkRecord) => boolean = () => true

  constructor(
    database: Pick<TestDatabase, 'url' | 'query'>,
    topics: readonly TableTopic[],
    given: Given = {},
    taskCount = 1
  ) {
    this.#database = database
    this.#topics = topics
    this.#given = given
    this.#taskCount = taskCount
  }

  get details(): TestContext['details'] {
    return Object.fromEntries(
      this.#tasks.flatMap(({ context }) => Object.entries(context.details).filter(([, value]) => value !== null))
    )
  }

  get stopReasons(): string[] {
    return this.#tasks.flatMap(({ context }) => [...context.tables.values()].flatMap(({ reason }) => reason ?? []))
  }

  /** Ends the tasks wherever they are, and starts their successors. */
  async restart({ isReset = false } = {}): Promise<this> {
    await this.close()
    if (isReset) this.#resets++
    const plugin = databasePlugins[0]!
    const login = {
      'connection.url': this.#database.url,
      'connection.user': 'sink',
      'connection.password': databasePassword
    }
    const name = this.#topics[0]!.name
    for (let task = 0; task < this.#taskCount; task++) {
      const identity = { name, id: `${name}-${this.#resets}`, task, history: this.#history() }
      const context = testContext(plugin, { ...login, ...upserts, ...automatic, ...this.#given }, identity)
      const writer = await ((await plugin.load()) as Sink).open(context)
      this.#tasks.push({ writer, context })
      const own = this.#places().filter(({ partition }) => partition % this.#taskCount === task)
      const stored = await writer.assign(own, [])
      const ends = own.map(({ topic, partition }) => {
        const offset = stored.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0
        this.#positions.set(`${topic} ${partition}`, offset)
        return { topic, partition, offset }
      })
      await writer.write({ records: [], ends })
    }
    return this
  }

  async advance({ name: topic, partitions }: TableTopic, partition: number, count = Infinity): Promise<void> {
    const { writer } = this.#tasks[partition % this.#taskCount]!
    const from = this.#positions.get(`${topic} ${partition}`)!
    const records = partitions[partition]!.slice(from, from + count)
    for (const { headers, origin } of records) {
      const read = readOfHeaders(headers)
      if (read?.range) await writer.endRead!(origin, read.source, read.range)
    }
    const offset = from + records.length
    await writer.write({ records: records.filter(this.passes), ends: [{ topic, partition, offset }] })
    this.#positions.set(`${topic} ${partition}`, offset)
  }

  /** Writes all records, and waits until every read has been applied or `isDone` holds. */
  async settle(isDone = () => false): Promise<void> {
    for (const topic of this.#topics)
      for (const partition of topic.partitions.keys()) await this.advance(topic, partition)
    const pending = `SELECT 1 FROM gregor_connect_tables WHERE kind = 'read' AND subject = '${this.#topics[0]!.name}'`
    await until('the reads are applied', async () => {
      for (const { writer } of this.#tasks) await writer.write({ records: [], ends: [] })
      return isDone() || (await this.#database.query(pending)).length === 0
    })
  }

  async close(): Promise<void> {
    for (const { writer, context } of this.#tasks.splice(0)) {
      context.stop()
      await writer.close()
    }
  }

  #places() {
    return this.#topics.flatMap(({ name, partitions }) =>
      partitions.map((_, partition) => ({ topic: name, topicId: name, partition }))
    )
  }

  #history(): TopicHistory {
    const topicOf = (name: string): TableTopic => this.#topics.find((topic) => topic.name === name)!
    const passes = (record: SinkRecord): boolean => this.passes(record)
    return {
      bounds: async (name) => ({ topicId: name, starts: topicOf(name).logStarts, ends: topicOf(name).ends }),
      async *read(name, { starts, ends }) {
        const { partitions, logStarts } = topicOf(name)
        for (const [partition, end] of ends.entries()) {
          const all = partitions[partition]!.slice(starts[partition], end)
          if (all.length > 0 && starts[partition]! < logStarts[partition]!)
            throw new DataLossError('The records are gone.')
          yield {
            records: all.filter(passes),
            badCount: 0,
            markedCount: all.filter(({ headers }) => readOfHeaders(headers)).length
          }
        }
      }
    }
  }
}
