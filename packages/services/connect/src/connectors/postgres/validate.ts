import type { Config, ConnectorContext, Problem } from '../../kit/index.ts'
import { Catalog, type Database, select } from './catalog.ts'
import { omissionOf } from './follow/obstacles.ts'
import { plainTopicOf } from './follow/topics.ts'
import { openSession } from './io/session.ts'
import { planTables, type TablePlan, unpublishable } from './plan.ts'
import { abridged } from './publication.ts'
import { recordProblems } from './record-problems.ts'
import { fullName, namesTable, publicationNameOf, slotClaimOf, slotNameOf, unmatchedPatterns } from './settings.ts'
import { failoverProblems, holderText, incompatibleSlot, readSlot } from './slot.ts'
import { TableFormat } from './table-format.ts'

const SERVER_VERSION_MIN = 130_000
const keyOfSqlState: Readonly<Record<string, string>> = {
  '28P01': 'database.password',
  '28000': 'database.user',
  '42501': 'database.user',
  '3D000': 'database.dbname'
}

const warning = (key: string, message: string): Problem => ({ key, message, isWarning: true })

function connectionProblem(what: string, error: unknown): Problem {
  const { code = '', message } = error as Error & { code?: string }
  return { key: keyOfSqlState[code] ?? 'database.hostname', message: `Cannot ${what}: ${message}` }
}

export async function validate(context: ConnectorContext, previous?: Config): Promise<Problem[]> {
  const { config } = context
  let database
  try {
    database = await openSession(context)
  } catch (error) {
    return [connectionProblem('connect to PostgreSQL', error)]
  }
  try {
    const [[version]] = (await database.rows('SHOW server_version_num')) as [[string]]
    if (Number(version) < SERVER_VERSION_MIN)
      return [{ key: 'database.hostname', message: 'PostgreSQL 13 or later is required.' }]
    const plan = await planTables(database, config)
    return [
      ...plan.problems,
      ...(previous ? await abandonmentProblems(context, database, previous) : []),
      ...(config.string('snapshot.mode') === 'initial_only' ? [] : await replicationProblems(context, database, plan)),
      ...tableProblems(config, plan),
      ...(await columnProblems(config, database, plan))
    ]
  } finally {
    database.close()
  }
}

/** A slot that nobody reads makes PostgreSQL retain its WAL until the disk is full. */
async function abandonmentProblems(
  { name, config }: ConnectorContext,
  database: Database,
  previous: Config
): Promise<Problem[]> {
  const [slot, slotName] = [await readSlot(database, previous), slotNameOf(previous)]
  const harm = 'PostgreSQL would retain its write-ahead log for that slot until the disk is full.'
  if (!slot) {
    const message = `The connector no longer uses the ${slotClaimOf(previous)!.what}. If it is still there, drop it. ${harm}`
    return [warning('slot.name', message)]
  }
  const isStreaming = slotClaimOf(config) !== undefined
  const isForeign = slot.pid !== null && !slot.holder?.endsWith(` ${name}`)
  if ((isStreaming && slotName === slotNameOf(config)) || slot.isLost || isForeign) return []
  const keep = `To go on with it, set slot.name=${slotName} and publication.name=${publicationNameOf(previous)}. `
  const drop = `To drop it, run \`gregor connectors delete ${name} --drop-slot\`, and create the connector again.`
  const message = `This config would abandon the replication slot ${slotName}. ${harm} ${isStreaming ? keep : ''}${drop}`
  return [{ key: isStreaming ? 'slot.name' : 'snapshot.mode', message }]
}

async function replicationProblems(
  context: ConnectorContext,
  database: Database,
  { publication }: TablePlan
): Promise<Problem[]> {
  const { config } = context
  const [server] = await select<{ walLevel: string; freeSlots: number; isSuperuser: boolean; canCreate: boolean }>(
    database,
    `SELECT current_setting('wal_level') AS "walLevel", has_database_privilege(current_database(), 'CREATE') AS "canCreate",
       current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots) AS "freeSlots",
       current_setting('is_superuser')::bool OR EXISTS (SELECT FROM pg_roles
         WHERE rolname ~ '^(rds_superuser|cloudsqlsuperuser|azure_pg_admin)$' AND pg_has_role(oid, 'USAGE')) AS "isSuperuser"`
  )
  const { walLevel, freeSlots, isSuperuser, canCreate } = server!
  if (walLevel !== 'logical')
    return [
      {
        key: 'database.hostname',
        message: `The server's wal_level is ${walLevel}. Set it to logical and restart PostgreSQL.`
      }
    ]
  const problems = await failoverProblems(database, config)
  await openSession(context, { isReplication: true }).then(
    (session) => session.close(),
    (error: unknown) =>
      problems.push(connectionProblem('open a replication connection, which needs the REPLICATION attribute', error))
  )
  const slot = await readSlot(database, config)
  if (!slot && freeSlots <= 0)
    problems.push({
      key: 'slot.name',
      message: 'The server has no free replication slot. Drop one, or raise max_replication_slots.'
    })
  if (slot && !slot.isCompatible) problems.push({ key: 'slot.name', message: incompatibleSlot(config) })
  else if (slot?.pid && !slot.holder?.endsWith(` ${context.name}`))
    problems.push(
      warning(
        'slot.name',
        `The slot ${slotNameOf(config)} is in use by ${holderText(slot)}. Each connector needs its own slot.`
      )
    )
  const mode = config.string('publication.autocreate.mode')
  if (!publication && mode === 'all_tables' && !isSuperuser)
    problems.push({
      key: 'publication.autocreate.mode',
      message: 'Only a superuser can publish all tables. Use the mode filtered, or create the publication first.'
    })
  if (!publication && mode === 'filtered' && !canCreate)
    problems.push({
      key: 'database.user',
      message: 'The user needs the CREATE privilege on the database to create the publication.'
    })
  const omission = publication && omissionOf(config, publication)
  if (omission) problems.push({ key: 'publication.name', message: omission })
  return problems
}

function tableProblems(config: Config, { all, tables, skipped, problems: refusals }: TablePlan): Problem[] {
  const key = 'table.include.list'
  const problems = unmatchedPatterns(config, all).map((pattern) =>
    warning(key, `No table matches ${pattern}. Patterns are matched against SCHEMA.TABLE, such as public.orders.`)
  )
  // An unreadable table is an error only if it is listed by name. Otherwise, a new table that matches a pattern would
  // block config updates.
  const named = skipped.filter((table) => namesTable(config, table))
  const messages = skipped.map(({ message }) => message)
  const isRefused = named.length > 0 && config.string('publication.autocreate.mode') === 'filtered'
  if (refusals.length === 0 && skipped.length > 0)
    problems.push(isRefused ? unpublishable(named) : warning(key, `Some tables are not read. ${abridged(messages)}.`))
  else if (tables.length + skipped.length + problems.length === 0)
    problems.push(warning(key, 'The table filter matches none of the existing tables.'))
  const moved = tables
    .filter((table) => table.topic !== plainTopicOf(config.string('topic.prefix'), table))
    .map(fullName)
  if (moved.length > 0)
    problems.push(
      warning(
        key,
        `The usual topic of ${abridged(moved)} is too long or too much like another table's. A hash is added to one of the topic names.`
      )
    )
  if (['no_data', 'never'].includes(config.string('snapshot.mode'))) return problems
  const restricted = tables.filter(({ hasPolicies }) => hasPolicies).map(fullName)
  if (restricted.length > 0)
    problems.push({
      key: 'database.user',
      message: `Row-level security would hide rows of ${abridged(restricted)} from the snapshot. Give the user the BYPASSRLS attribute.`
    })
  const unreadable = tables.filter(({ isReadable }) => !isReadable).map(fullName)
  if (unreadable.length > 0)
    problems.push({
      key: 'database.user',
      message: `The snapshot needs the SELECT privilege on ${abridged(unreadable)}.`
    })
  return problems
}

async function columnProblems(config: Config, database: Database, { tables }: TablePlan): Promise<Problem[]> {
  const catalog = new Catalog(database)
  const problems: Problem[] = []
  const formats: TableFormat[] = []
  for (const table of tables) {
    const shape = await catalog.describe(table, table.columns)
    try {
      formats.push(new TableFormat(config, shape))
    } catch (error) {
      problems.push({ key: 'table.include.list', message: (error as Error).message })
    }
  }
  if (problems.length === 0) problems.push(...recordProblems(config, formats))
  const unknown = formats.flatMap(({ skippedColumns }) => skippedColumns)
  if (unknown.length > 0)
    problems.push(
      warning(
        'include.unknown.datatypes',
        `Columns of unknown types are omitted unless include.unknown.datatypes is true: ${abridged(unknown)}.`
      )
    )
  return problems
}
