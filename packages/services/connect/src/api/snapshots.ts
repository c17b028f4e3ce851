import { isObject, tryParseJson } from '@gregor/base'
import { listText } from '@gregor/base/format'
import { HttpError, type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { jobsOf } from '@gregor/jobs'
import { configOf } from '../config/index.ts'
import { postgresPlugins } from '../connectors/postgres/plugins.ts'
import { entriesOf, requestOffset, type TableEntry } from '../connectors/postgres/reads/entries.ts'
import { goneOffset, goneTablesOf } from '../connectors/postgres/reads/gone-tables.ts'
import { fullName } from '../connectors/postgres/settings.ts'
import type { SourceOffset } from '../kit/index.ts'
import { offsetRecord } from '../runtime/stored-offsets.ts'
import { resolveOn } from './child-settings.ts'
import { readState, writeState } from './state-topic.ts'
import { type Connector, connectorOf, findConnector } from './stored-connectors.ts'

const NAMES_SHOWN = 20

export async function snapshotConnector(request: HttpRequest): Promise<HttpResponse> {
  const connector = await connectorOf(request)
  const message = await requestSnapshot(request, connector, tablesIn(String(await request.jsonText())))
  return json({ message }, { status: 202 })
}

/** Removes the notices about tables that are gone. Their topics and copies stay. */
export async function forgetTables(request: HttpRequest): Promise<HttpResponse> {
  const connector = await connectorOf(request)
  const tables = tablesIn(String(await request.jsonText()))
  const { config, offsets } = await sourceState(request, connector)
  const gone = goneTablesOf(config, offsets).map(fullName)
  const other = tables.find((table) => !gone.includes(table))
  const known = gone.length > 0 ? `These are gone: ${listText(gone, NAMES_SHOWN)}.` : 'None of its tables is gone.'
  if (other !== undefined)
    throw new HttpError(400, `Connector ${connector.name} does not list ${other} as gone. ${known}`)
  const chosen = tables.length > 0 ? tables : gone
  if (chosen.length === 0) return json({ message: `No table of connector ${connector.name} is gone.` })
  const when = await handOver(
    request,
    connector,
    'ForgetConnectorTables',
    chosen.map((name) => goneOffset(config, name, undefined))
  )
  return json({
    message: `Connector ${connector.name} will forget ${listText(chosen, NAMES_SHOWN)}${when}. Topics and copies are kept.`
  })
}

export const isPostgresSource = ({ connector }: Connector): boolean =>
  postgresPlugins.some(({ name }) => name === connector.class)

export async function sourceState(request: HttpRequest, connector: Connector) {
  if (!isPostgresSource(connector))
    throw new HttpError(400, `Connector ${connector.name} is not a Postgres source, so it has no tables to read.`)
  const { config } = configOf((await resolveOn(request.node, connector.config.config)).config)
  return { config, offsets: (await readState(request, connector)).offsets }
}

/** Stores offsets, which the task reads when it starts. Returns the words that say when that is, unless it is now. */
async function handOver(
  request: HttpRequest,
  connector: Connector,
  operation: string,
  offsets: readonly SourceOffset[]
): Promise<string> {
  const { node, caller } = request
  const { name } = connector
  await writeState(request, connector, offsets.map(offsetRecord))
  caller.changed({ operation, resource: `job ${name}` })
  // The connector may have been resumed meanwhile.
  if ((await findConnector(request, name))?.target !== 'running') return ' when it is resumed'
  await jobsOf(node).restart(caller, name)
  return ''
}

function tablesIn(text: string): string[] {
  const body = text.trim() === '' ? {} : tryParseJson(text)
  const { tables = [], ...others } = isObject(body) ? body : { tables: null }
  const isValid = Array.isArray(tables) && tables.every((table) => typeof table === 'string')
  if (isValid && Object.keys(others).length === 0) return tables
  throw new HttpError(400, 'The body must be like {"tables": ["public.orders"]}, or {} for all tables.')
}

/**
 * Makes a Postgres source read tables again, or all of them if none is named, and returns a sentence that says so.
 */
async function requestSnapshot(request: HttpRequest, connector: Connector, tables: readonly string[]): Promise<string> {
  const { name } = connector
  const { config, offsets } = await sourceState(request, connector)
  const entries = entriesOf(config, offsets)
  const chosen = [...new Set(tables.flatMap((table) => entriesNamed(name, entries, table)))]
  const id = Buffer.from(request.node.random.bytes(8)).toString('hex')
  const oids = chosen.map(({ oid }) => oid)
  const when = await handOver(request, connector, 'SnapshotConnector', [requestOffset(config, id, oids)])
  const what = chosen.length > 0 ? listText(namesOf(chosen), NAMES_SHOWN) : 'all its tables'
  const held = chosen.flatMap(({ name: table, stop }) =>
    stop?.isHeld ? ` ${table} stays stopped: ${stop.reason}` : []
  )
  return `Connector ${name} will read ${what} again${when}.${held.join('')}`
}

const namesOf = (entries: readonly TableEntry[]): string[] => [...new Set(entries.map(({ name }) => name))].sort()

/** The schema can be left out if only one has such a table. */
function entriesNamed(connector: string, entries: readonly TableEntry[], table: string): TableEntry[] {
  const exact = entries.filter(({ name }) => name === table)
  const found = exact.length > 0 ? exact : entries.filter(({ name }) => name.slice(name.indexOf('.') + 1) === table)
  const names = namesOf(found)
  if (names.length === 1) return found
  if (names.length > 1) throw new HttpError(400, `Name the schema of ${table}: ${listText(names, NAMES_SHOWN)}.`)
  const known =
    entries.length > 0
      ? `Its tables are ${listText(namesOf(entries), NAMES_SHOWN)}.`
      : 'It has not listed any tables yet. Name no table to have it read all.'
  throw new HttpError(400, `Connector ${connector} does not capture a table ${table}. ${known}`)
}
