import { asError } from '@gregor/base'
import type { ClientContext } from '@gregor/client'
import type { TableVerification } from '@gregor/admin/connect'
import { configOf, maskText } from '../../config/index.ts'
import { settingsOf } from '../../connectors/database/config/settings.ts'
import { openDatabase } from '../../connectors/database/io/sink.ts'
import { flavorOf } from '../../connectors/database/plugins.ts'
import { PostgresDatabase } from '../../connectors/database/postgres-database.ts'
import { fingerprintsOf } from '../../connectors/postgres/follow/memory.ts'
import { Topics } from '../../connectors/postgres/follow/topics.ts'
import { entriesOf } from '../../connectors/postgres/reads/entries.ts'
import { goneTablesOf } from '../../connectors/postgres/reads/gone-tables.ts'
import { openSession } from '../../connectors/postgres/io/session.ts'
import type { ValidationCall, VerificationCall } from '../../runtime/calls.ts'
import { openGuard } from '../../safety/io/guard.ts'
import type { CopyProgress } from '../catch-up.ts'
import type { OpenSink, OpenSource } from '../ports.ts'
import { verifySink } from '../verify-sink.ts'

interface Ports extends Pick<ClientContext, 'clock' | 'pause' | 'stopping'> {
  readonly call: (method: string, input: unknown) => Promise<unknown>
}

/** Both servers must print values alike. A scan may take long, but it must not wait long for a migration. */
const postgresSettings = {
  DateStyle: 'ISO, YMD',
  IntervalStyle: 'postgres',
  bytea_output: 'hex',
  extra_float_digits: '3',
  standard_conforming_strings: 'on',
  statement_timeout: '0',
  lock_timeout: '10s'
}

/** The connections end with the process. */
export async function verify({ sink, sources }: VerificationCall, ports: Ports): Promise<TableVerification[]> {
  const secrets = [sink, ...sources].flatMap((call) => call.secrets)
  const connecting = <Open>({ name }: ValidationCall, opening: Promise<Open>): Promise<Open> =>
    opening.catch((error: unknown) => {
      throw new Error(`The database of connector ${name} cannot be reached: ${asError(error).message}`)
    })
  const results = await verifySink(
    await connecting(sink, openSink(sink)),
    await Promise.all(sources.map((source) => connecting(source, openSource(source, ports)))),
    { ...ports, progress: (names) => ports.call('connect.progress', names) as Promise<CopyProgress> }
  )
  return results.map((result) => ({ ...result, reason: result.reason && maskText(result.reason, secrets) }))
}

async function openSink({ name, config: values, safety }: ValidationCall): Promise<OpenSink> {
  const { plugin, config } = configOf(values)
  const settings = settingsOf(config, flavorOf(plugin.name)!)
  const database = await openDatabase(settings, openGuard(safety))
  // The connection is idle while the source is scanned.
  await (database instanceof PostgresDatabase
    ? database.set(postgresSettings)
    : database.query('SET wait_timeout = 86400'))
  return { name, config, settings, database }
}

async function openSource(call: VerificationCall['sources'][number], ports: Ports): Promise<OpenSource> {
  const { name, isChosen } = call
  const { config } = configOf(call.config)
  const session = await openSession({ ...ports, name, config, guard: openGuard(call.safety) })
  const described = await PostgresDatabase.open(
    {
      query: async (sql, values) => ({ rows: await session.rows(sql, values), count: 0 }),
      set: session.set,
      close: () => Promise.resolve()
    },
    undefined
  )
  await session.set(postgresSettings)
  const topics = new Topics(config.string('topic.prefix'), fingerprintsOf(entriesOf(config, call.offsets)).values())
  const database: OpenSource['database'] = {
    ...session,
    describe: (table) => described.describe(table),
    literal: (cell, column) => described.literal(cell, column),
    quote: (...parts) => described.quote(...parts)
  }
  return { name, config, isChosen, topics, gone: goneTablesOf(config, call.offsets), database }
}
