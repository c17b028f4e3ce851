import type { AdminServer } from '@gregor/admin'
import { addressText } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { type Reply, repliesOf } from '@gregor/sql/client'
import { CommandError } from '../../errors.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { findAdminServer } from '../admin-server.ts'

export interface RunOptions {
  readonly follow?: boolean
  /** Aborting closes the connection, which cancels the query. */
  readonly signal: AbortSignal
}

/** Runs statements on the admin port of a broker, using the same credentials as the Kafka connections. */
export class SqlClient {
  readonly #session: TerminalSession
  readonly #isDryRun: boolean
  #server: AdminServer | undefined

  constructor(session: TerminalSession, { isDryRun = false } = {}) {
    this.#session = session
    this.#isDryRun = isDryRun
  }

  /** The last reply is `end` or `error`. Throws if no broker responds. */
  async *run(sql: string, { follow = false, signal }: RunOptions): AsyncGenerator<readonly Reply[]> {
    const server = (this.#server ??= await findAdminServer(this.#session, 'the SQL service'))
    const url = `/v1/sql${this.#isDryRun ? '?dryRun=true' : follow ? '?follow=true' : ''}`
    const headers = { 'content-type': 'application/json' }
    const request = { method: 'POST', url, headers, body: JSON.stringify({ sql }), needsLogin: true } as const
    const watch = new BrokerWatch(this.#session, server)
    try {
      const { status, chunks } = await this.#session.httpStream(server, request, AbortSignal.any([signal, watch.lost]))
      for await (const replies of repliesOf(status, chunks)) {
        watch.lost.throwIfAborted()
        watch.noteResponse()
        yield replies
      }
    } catch (error) {
      const cause: unknown = watch.lost.aborted ? watch.lost.reason : error
      if (!(cause instanceof KafkaError)) throw cause
      // An interactive session may outlive the broker that it is connected to, so the next statement looks for another
      // broker.
      this.#server = undefined
      throw new CommandError(`the SQL service at ${addressText(server)} did not respond: ${cause.message}`, { cause })
    } finally {
      watch.stop()
    }
  }
}

const PROBE_INTERVAL_MS = 2000

/**
 * A statement may send nothing for minutes, so its response cannot have a timeout. Instead, while no data arrives, this
 * class probes the same broker with short requests that have the usual timeout.
 */
class BrokerWatch {
  readonly #lost = new AbortController()
  readonly #stopped = new AbortController()
  #responses = 0
  /** Aborted if the broker does not respond to a request. The abort reason is that request's error. */
  readonly lost = this.#lost.signal

  constructor(session: TerminalSession, server: AdminServer) {
    void this.#watch(session, server)
  }

  noteResponse(): void {
    this.#responses++
  }

  stop(): void {
    this.#stopped.abort()
  }

  async #watch(session: TerminalSession, server: AdminServer): Promise<void> {
    const { signal } = this.#stopped
    while (!signal.aborted && !this.lost.aborted) {
      const before = this.#responses
      await session.pause(PROBE_INTERVAL_MS, signal)
      if (signal.aborted || this.#responses > before) continue
      await session.http(server, { url: '/v1/metadata/id', needsLogin: true }).catch((error: unknown) => {
        if (this.#responses === before) this.#lost.abort(error)
      })
    }
  }
}
