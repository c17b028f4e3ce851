import type { AdminServer } from '@gregor/admin'
import { addressText } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { type Reply, repliesOf } from '@gregor/sql/client'
import { CommandError } from '../../errors.ts'
import type { StreamedResponse, TerminalSession } from '../../terminal-session.ts'
import { findAdminServer } from '../admin-server.ts'

export interface RunOptions {
  readonly follow?: boolean
  /** Aborting closes the connection, which cancels the query. */
  readonly signal: AbortSignal
}

/** Runs statements on the admin port of a broker, with the same login as the Kafka connections. */
export class SqlClient {
  readonly #session: TerminalSession
  #server: AdminServer | undefined

  constructor(session: TerminalSession) {
    this.#session = session
  }

  /** The last reply is `end` or `error`. Throws if no broker responds. */
  async *run(sql: string, options: RunOptions): AsyncGenerator<readonly Reply[]> {
    const { status, chunks } = await this.#send(sql, options)
    yield* repliesOf(status, chunks)
  }

  async #send(sql: string, { follow = false, signal }: RunOptions): Promise<StreamedResponse> {
    const server = (this.#server ??= await findAdminServer(this.#session, 'the SQL service'))
    const url = follow ? '/v1/sql?follow=true' : '/v1/sql'
    const headers = { 'content-type': 'application/json' }
    const request = { method: 'POST', url, headers, body: JSON.stringify({ sql }), needsLogin: true } as const
    try {
      return await this.#session.httpStream(server, request, signal)
    } catch (cause) {
      if (!(cause instanceof KafkaError)) throw cause
      // A prompt may outlive its broker, so the next statement looks for another one.
      this.#server = undefined
      throw new CommandError(`the SQL service at ${addressText(server)} did not respond: ${cause.message}`, { cause })
    }
  }
}
