import type { Session } from '@gregor/admin'
import type {
  ConnectorInfo,
  ConnectorStatus,
  ExpandedConnectors,
  KeyDefinition,
  PluginInfo
} from '@gregor/admin/connect'
import { stoppedTables, stopReasons } from '@gregor/admin/jobs'
import { sizeText } from '@gregor/base'
import { duration, printable } from '@gregor/base/format'
import { resultText } from '../../format/result-text.ts'
import { bullets, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'

export async function list(session: Session, options: ClientOptions): Promise<Report> {
  const byName = await new ConnectClient(session, options).call<ExpandedConnectors>('GET', '/connectors?expand=status')
  const connectors = Object.keys(byName)
    .toSorted()
    .map((name) => byName[name]!.status)
  const json = { connectors }
  if (connectors.length === 0)
    return { json, text: 'no connectors were found; `gregor connectors plugins` lists the available classes' }
  const rows = connectors.map(({ name, type, gregor }) => {
    const { state, broker, lag, restarts } = gregor
    return [name, type, gregor.class, state, tablesText(gregor), broker, lag, restarts]
  })
  const errors = connectors
    .filter(({ gregor: { state } }) => state === 'failed' || state === 'unknown')
    .map(({ name, gregor }) => printable(`${name}: ${gregor.error}`))
  const stops = connectors
    .filter(({ gregor }) => gregor.state !== 'failed')
    .flatMap(({ name, gregor }) => stoppedTables(gregor).map((one) => printable(`${name}: ${stopReasons([one])}`)))
  const heads = ['connector', 'type', 'class', 'state', 'tables', 'broker', 'lag', 'restarts']
  return { json, text: [table(heads, rows), ...bullets([...errors, ...stops])].join('\n') }
}

/** The end of a detail's name gives its unit. */
function detailText(name: string, value: string | number | null): string | number | null {
  if (typeof value !== 'number') return value
  return name.endsWith('Bytes') ? sizeText(value) : name.endsWith('Ms') ? duration(value) : value
}

function tablesText(job: ConnectorStatus['gregor']): string | undefined {
  const counts = ['stopped', 'gone'].flatMap((state) => {
    const count = job.tables?.filter((one) => one.state === state).length
    return count ? `${count} ${state}` : []
  })
  return job.tableCount ? `${job.tableCount}${counts.length > 0 ? ` (${counts.join(', ')})` : ''}` : undefined
}

function tableLines({ type, gregor: { tables = [], tableCount = 0 } }: ConnectorStatus): string[] {
  if (tables.length === 0) return []
  const heads = type === 'sink' ? ['topic', 'state', 'lag', 'reason'] : ['table', 'state', 'rows read', 'reason']
  const rows = tables.map(({ name, state, lag, rows: read, reason }) => [name, state, lag ?? read, reason])
  const more = tableCount > tables.length ? [`and ${tableCount - tables.length} more that are not stopped`] : []
  return ['tables:', ...[...table(heads, rows).split('\n'), ...more].map((line) => `  ${line}`)]
}

/** The JSON form has `name` and `config`, so `create --file` and `update --file` accept it. */
export async function describe(session: Session, name: string, options: ClientOptions): Promise<Report> {
  const client = new ConnectClient(session, options)
  const status = await client.status(name)
  const [{ config }, used] = await Promise.all([
    client.call<ConnectorInfo>('GET', connectorPath(name)),
    client.call<Record<string, { topics: string[] }>>('GET', `${connectorPath(name)}/topics`)
  ])
  const topics = used[name]?.topics ?? []
  const { state, broker, lag, restarts, owner, error, memoryBytes, details } = status.gregor
  const facts = resultText({
    name,
    type: status.type,
    state,
    broker,
    lag,
    restarts,
    owner,
    'last error': error,
    memory: memoryBytes === null ? null : sizeText(memoryBytes),
    tasks: status.tasks.map((task) => `task ${task.id} ${task.state.toLowerCase()}`).join(', ') || null,
    topics,
    details: Object.fromEntries(Object.entries(details).map(([key, value]) => [key, detailText(key, value)]))
  })
  const settings = Object.keys(config)
    .toSorted()
    .map((key) => printable(`  ${key}=${config[key]}`))
  return {
    json: { name, config, status, topics },
    text: [facts, ...tableLines(status), 'config:', ...settings].join('\n')
  }
}

export async function plugins(session: Session, plugin: string | undefined, options: ClientOptions): Promise<Report> {
  const client = new ConnectClient(session, options)
  if (plugin) return keysReport(await client.call('GET', `/connector-plugins/${encodeURIComponent(plugin)}/config`))
  const all = await client.call<PluginInfo[]>('GET', '/connector-plugins')
  const lines = all.map((one) => `${one.class} (${one.type})\n  ${one.gregor.documentation}`)
  return { json: { plugins: all }, text: lines.join('\n') }
}

function keysReport(keys: readonly KeyDefinition[]): Report {
  const groups = [...new Set(keys.map(({ group }) => group))]
  const keyText = (key: KeyDefinition): string => {
    const notes = [
      key.gregor.choices.join(' | ') || key.type.toLowerCase(),
      key.required && 'required',
      key.default_value && `default: ${key.default_value}`
    ]
    return `  ${key.name} (${printable(notes.filter(Boolean).join('; '))})\n      ${key.documentation}`
  }
  const sections = groups.map((group) => [group, ...keys.filter((key) => key.group === group).map(keyText)].join('\n'))
  return { json: { keys }, text: sections.join('\n\n') }
}
