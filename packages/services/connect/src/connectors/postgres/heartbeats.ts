import { asError } from '@gregor/base'
import type { Schema } from '@gregor/data'
import type { ConnectRecord, TaskContext } from '../../kit/index.ts'
import type { Session } from './io/session.ts'
import { fieldsOf, plain } from './types/column-type.ts'

const schemaOf = (name: string, fields: Readonly<Record<string, Schema>>): Schema => ({
  type: 'struct',
  optional: false,
  name: `io.debezium.connector.common.${name}`,
  version: 1,
  fields: fieldsOf(fields)
})
const keySchema = schemaOf('ServerNameKey', { serverName: plain('string') })
const valueSchema = schemaOf('Heartbeat', { ts_ms: plain('int64') })

/** Produces Debezium's heartbeat records, and runs `heartbeat.action.query` with each. */
export class Heartbeats {
  readonly #context: TaskContext
  readonly #open: () => Promise<Session>
  readonly #intervalMs: number
  #dueMs = -Infinity
  #session: Session | undefined
  #isActing = false

  constructor(context: TaskContext, open: () => Promise<Session>) {
    this.#context = context
    this.#open = open
    this.#intervalMs = context.config.number('heartbeat.interval.ms')
  }

  /** Returns a record if one is due. */
  take(): ConnectRecord | undefined {
    if (this.#intervalMs === 0) return undefined
    const { config, clock } = this.#context
    if (clock.monotonicMs() < this.#dueMs) return undefined
    this.#dueMs = clock.monotonicMs() + this.#intervalMs
    const action = config.optional('heartbeat.action.query')
    if (action && !this.#isActing) void this.#act(action)
    const name = config.string('topic.prefix')
    const topic = `${config.string('topic.heartbeat.prefix')}.${name}`
    return { topic, keySchema, key: [name], valueSchema, value: [Math.floor(clock.wallMs())] }
  }

  /** The statement has its own connection, so that the stream continues while it waits for a lock. */
  async #act(sql: string): Promise<void> {
    const { report, stopping } = this.#context
    this.#isActing = true
    try {
      await (this.#session ??= await this.#open()).rows(sql)
      report({ heartbeatError: null })
    } catch (error) {
      if (!stopping.aborted) report({ heartbeatError: `heartbeat.action.query failed: ${asError(error).message}` })
      // The connection may be lost, or be left in a failed transaction.
      this.#session?.close()
      this.#session = undefined
    }
    this.#isActing = false
  }
}
