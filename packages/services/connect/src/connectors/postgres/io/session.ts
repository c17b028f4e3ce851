import type { EventEmitter } from 'node:events'
import type { ConnectorContext } from '../../../kit/index.ts'
import { type Database, quoted } from '../catalog.ts'
import { decodeMessage, lsnText, type Message, statusUpdate } from '../pgoutput.ts'
import type { SettledConnection } from '../session-settings.ts'
import { hostsOf, publicationNameOf, slotNameOf } from '../settings.ts'
import type { SslMode } from '../ssl-modes.ts'
import { connectPostgres } from './connect.ts'

export interface ChangeStream {
  /** Returns the messages that have arrived. If there are none, it waits for up to a second. */
  take(): Promise<Message[]>
  /** Allows PostgreSQL to discard the log before `lsn`. */
  confirm(lsn: number): void
}

export interface Session extends Database, Pick<SettledConnection, 'set'> {
  /** Starts streaming on a replication connection, and resolves when the server has accepted the slot. */
  replicate(lsn: number): Promise<ChangeStream>
  close(): void
}

/** These override server and role defaults that could change the text format of values or abort long reads. */
const settings = {
  DateStyle: 'ISO',
  IntervalStyle: 'postgres',
  TimeZone: 'UTC',
  bytea_output: 'hex',
  extra_float_digits: '3',
  standard_conforming_strings: 'on',
  statement_timeout: '0',
  idle_in_transaction_session_timeout: '0',
  jit: 'off',
  // With this setting, a query fails instead of omitting the rows that a policy hides.
  row_security: 'off'
}

/** The objects of a small batch are freed by the next minor garbage collection, which keeps the heap small. */
const BUFFERED_BYTES_MAX = 32 * 1024
const TICK_MS = 1000
const PING_TICKS = 10
const SILENT_TICKS_MAX = 120

export async function openSession(
  context: ConnectorContext,
  { isReplication = false, name = 'gregor' } = {}
): Promise<Session> {
  const { config, stopping } = context
  const { client, query, set } = await connectPostgres(context.guard, {
    hosts: hostsOf(config),
    database: config.string('database.dbname'),
    user: config.string('database.user'),
    password: config.optional('database.password'),
    sslMode: config.string('database.sslmode') as SslMode,
    sslRootCert: config.optional('database.sslrootcert'),
    sslCert: config.optional('database.sslcert'),
    sslKey: config.optional('database.sslkey'),
    sslPassword: config.optional('database.sslpassword'),
    applicationName: name,
    isReplication
  })
  const connection = client.connection as typeof client.connection & CopyConnection
  const close = () => {
    stopping.removeEventListener('abort', close)
    connection.stream.resume()
    void client.end()
  }
  // Closing also interrupts a statement that is waiting for a lock.
  stopping.addEventListener('abort', close)
  if (stopping.aborted) close()
  await set(settings).catch((error: unknown) => {
    close()
    throw error
  })
  return {
    rows: async (text, values) => (await query(text, values)).rows,
    set,
    replicate: (lsn) =>
      new Promise((resolve, reject) => {
        const options = `proto_version '1', publication_names '${quoted(publicationNameOf(config))}'`
        const ended = client.query(
          `START_REPLICATION SLOT ${quoted(slotNameOf(config))} LOGICAL ${lsnText(lsn)} (${options})`
        )
        ended.catch(reject)
        connection.once('replicationStart', () => resolve(openStream(connection, ended)))
      }),
    close
  }
}

interface CopyConnection extends EventEmitter {
  readonly stream: { pause(): unknown; resume(): unknown }
  sendCopyFromChunk(bytes: Buffer): void
}

function openStream(connection: CopyConnection, ended: Promise<unknown>): ChangeStream {
  let messages: Message[] = []
  let [bufferedBytes, confirmedLsn, silentTicks] = [0, 0, 0]
  let failure: Error | undefined
  let wake: (() => void) | undefined
  const fail = (error: Error) => {
    failure ??= error
    clearInterval(timer)
    wake?.()
  }
  const sendStatus = (wantsReply: boolean) => {
    if (!failure) connection.sendCopyFromChunk(statusUpdate(confirmedLsn, Date.now(), wantsReply))
  }
  // The server disconnects a client that sends nothing, so the status is also sent while the socket is paused.
  const timer = setInterval(() => {
    if (bufferedBytes < BUFFERED_BYTES_MAX) silentTicks++
    if (silentTicks > SILENT_TICKS_MAX) fail(new Error('PostgreSQL has not responded for two minutes.'))
    sendStatus(silentTicks % PING_TICKS === PING_TICKS - 1)
    wake?.()
  }, TICK_MS)
  ended.then(() => fail(new Error('PostgreSQL ended the replication stream, probably to shut down.')), fail)
  connection.on('copyData', ({ chunk }: { chunk: Buffer }) => {
    if (failure) return
    silentTicks = 0
    try {
      // The library reuses the chunk's memory, so it is decoded immediately.
      const message = decodeMessage(chunk)
      if (message) messages.push(message)
    } catch (error) {
      fail(error as Error)
    }
    bufferedBytes += chunk.length
    if (bufferedBytes >= BUFFERED_BYTES_MAX) connection.stream.pause()
    wake?.()
    wake = undefined
  })
  return {
    take: async () => {
      if (messages.length === 0 && !failure) await new Promise<void>((resolve) => (wake = resolve))
      if (failure) throw failure
      const taken = messages
      messages = []
      bufferedBytes = 0
      connection.stream.resume()
      return taken
    },
    confirm: (lsn) => {
      if (lsn <= confirmedLsn) return
      confirmedLsn = lsn
      sendStatus(false)
    }
  }
}
