import { postgresPlugins } from '../../../packages/services/connect/src/connectors/postgres/plugins.ts'
import { postgresSource } from '../../../packages/services/connect/src/connectors/postgres/source.ts'
import type { ConnectRecord, SourceBatch, SourceOffset } from '../../../packages/services/connect/src/kit/index.ts'
import { plainJson } from '../../../packages/services/connect/src/values/plain-json.ts'
import { until } from '../../sql/support/patience.ts'
import { type ContextOptions, type TestContext, testContext } from './context.ts'
import type { TestPostgres } from './postgres.ts'

export type Settings = Readonly<Record<string, string>>
type Row = Record<string, unknown>

export interface Envelope {
  readonly op: string
  readonly before: Row | null
  readonly after: Row | null
  readonly source: Row
}

export const debeziumClass = 'io.debezium.connector.postgresql.PostgresConnector'

export const loginOf = ({ host, port, user, password }: TestPostgres, database: string): Settings => ({
  'database.hostname': host,
  'database.port': String(port),
  'database.user': user,
  'database.password': password,
  'database.dbname': database
})

export const sourceContext = (settings: Settings, options?: ContextOptions): TestContext =>
  testContext(
    postgresPlugins.find(({ name }) => name === (settings['connector.class'] ?? 'postgres-source'))!,
    settings,
    options
  )

export interface RunOptions extends ContextOptions {
  readonly offsets?: readonly SourceOffset[]
  /** If this returns true, the batch is not committed and the task ends, as in a crash. */
  readonly crashesAt?: (batch: SourceBatch, run: SourceRun) => boolean | Promise<boolean>
}

/** Runs the Postgres source without a broker, and commits each batch immediately. */
export class SourceRun {
  readonly context: TestContext
  readonly records: ConnectRecord[] = []
  offsets: readonly SourceOffset[]
  /** Resolves with the task's error, if it had one. */
  readonly ended: Promise<Error | undefined>
  #failure: Error | undefined

  constructor(settings: Settings, options: RunOptions = {}) {
    this.context = sourceContext(settings, options)
    this.offsets = options.offsets ?? []
    this.ended = this.#run(options).then(
      () => undefined,
      (error: Error) => (this.#failure = error)
    )
  }

  async #run({ crashesAt }: RunOptions): Promise<void> {
    for await (const batch of postgresSource.read(this.context, this.offsets)) {
      // The runtime writes no filler to a topic that had no record before the read.
      const isNeeded = ({ read, topic }: ConnectRecord) => {
        if (!read?.isFiller) return true
        const earlier = this.records.filter((one) => one.topic === topic)
        return read.isFirst ? earlier.length > 0 : earlier.findLastIndex((one) => one.read?.isFirst) !== 0
      }
      const records = batch.records.filter(isNeeded)
      if (await crashesAt?.({ ...batch, records }, this)) return
      this.records.push(...records)
      const stored = new Map([...this.offsets, ...batch.offsets].map((one) => [JSON.stringify(one.partition), one]))
      this.offsets = [...stored.values()].filter(({ offset }) => offset !== null)
      await batch.onCommitted?.()
    }
  }

  get values(): (Envelope | null)[] {
    return this.records.map(({ valueSchema, value }) => JSON.parse(plainJson(valueSchema, value)) as Envelope | null)
  }

  async until(what: string, condition: () => unknown): Promise<this> {
    await until(what, () => {
      if (this.#failure) throw this.#failure
      return condition()
    })
    return this
  }

  streaming(): Promise<this> {
    return this.until('the source streams', () => this.context.details['phase'] === 'streaming')
  }

  /** Waits for the records, and returns each as its operation and its row, such as `c 1,Ada`. */
  async changes(count: number): Promise<string[]> {
    await this.until(`the source has ${count} records`, () => this.records.length >= count)
    return this.values.map((value) =>
      value ? `${value.op} ${Object.values(value.after ?? value.before ?? {}).join(',')}` : 'tombstone'
    )
  }

  async stop(): Promise<readonly SourceOffset[]> {
    this.context.stop()
    await this.ended
    return this.offsets
  }
}
