import type { ConnectorConfig, ConnectorOffset, ConnectorStatus } from '@gregor/admin/connect'
import type { TableStatus } from '@gregor/admin/jobs'
import { capitalized } from '@gregor/base/format'
import {
  type Column,
  countText,
  Dash,
  durationText,
  Facts,
  Loaded,
  Page,
  type PageProps,
  path,
  Section,
  sizeText,
  Status,
  Table,
  Text,
  TextBlock,
  TextLink,
  useResource
} from '../../ui/index.ts'
import { Broker, Lag, LastError, State } from '../jobs/parts.tsx'
import { Actions, ResetOffsets } from './actions.tsx'
import { connectorPath, connectorsLink } from './parts.ts'

interface Props {
  readonly status: ConnectorStatus
}

export function ConnectorPage({ params: { name } }: PageProps<'name'>) {
  const resource = useResource<ConnectorStatus>(`${connectorPath(name)}/status`, { everyMs: 2000 })
  const status = resource.data
  return (
    <Page
      title={name}
      parent={connectorsLink}
      summary={status && <Text value={`${capitalized(status.type)} · ${status.gregor.class}`} />}
      actions={status && <Actions status={status} />}
    >
      <Loaded resource={resource}>{(loaded) => <Details status={loaded} />}</Loaded>
    </Page>
  )
}

function Details({ status }: Props) {
  const { name, gregor: job, tasks } = status
  const config = useResource<ConnectorConfig>(`${connectorPath(name)}/config`)
  const topics = useResource<Record<string, { readonly topics: readonly string[] }>>(`${connectorPath(name)}/topics`)
  const facts = {
    State: <State job={job} />,
    'Runs on': <Broker job={job} />,
    Lag: status.type === 'sink' || job.lag !== null ? <Lag job={job} /> : undefined,
    Memory: job.memoryBytes === null ? <Dash /> : sizeText(job.memoryBytes),
    Restarts: countText(job.restarts)
  }
  const more = {
    Tasks: tasks.length === 0 ? <Dash /> : tasks.map(({ id, state }) => `task ${id} ${state.toLowerCase()}`).join(', '),
    Topics: topics.error ? <Text muted value={topics.error.message} /> : <Topics names={topics.data?.[name]?.topics} />,
    Owner: <Text value={job.owner} />,
    ...Object.fromEntries(
      Object.entries(job.details)
        .filter(([key]) => key !== 'error')
        .map(detailFact)
    )
  }
  return (
    <>
      <Facts facts={facts} />
      <LastError job={job} />
      <Tables status={status} />
      <div class="card">
        <Facts list facts={more} />
      </div>
      <Offsets status={status} />
      <Section title="Config">
        <Loaded resource={config}>{(values) => <TextBlock label="Config" value={configText(values)} />}</Loaded>
      </Section>
    </>
  )
}

function Tables({ status: { type, gregor } }: Props) {
  const { tables = [], tableCount = 0 } = gregor
  const columns: Column<TableStatus>[] = [
    { title: 'Name', cell: ({ name }) => <Text value={name} /> },
    {
      title: 'State',
      cell: ({ state, reason }) => (
        <>
          <Status tone={state === 'stopped' ? 'bad' : state === 'streaming' ? 'ok' : 'neutral'}>
            {capitalized(state)}
          </Status>
          {reason && <Text small value={reason} />}
        </>
      )
    },
    {
      title: type === 'sink' ? 'Lag' : 'Rows read',
      kind: 'number',
      cell: ({ lag, rows = lag }) => (rows === undefined ? <Dash /> : countText(rows))
    }
  ]
  return tableCount === 0 ? null : (
    <Section title={`Tables (${countText(tableCount)})`}>
      <Table label="Tables" columns={columns} rows={tables} rowKey={({ name }) => name} pageSize={20} />
    </Section>
  )
}

const configText = (config: ConnectorConfig): string =>
  Object.keys(config)
    .toSorted()
    .map((key) => `${key}=${config[key]}`)
    .join('\n')

/**
 * Each connector reports different details, so the label and format are derived from the name. For example,
 * `slotRetainedBytes` is shown as a size.
 */
function detailFact([name, value]: readonly [string, string | number | null]) {
  const format = name.endsWith('Bytes') ? sizeText : name.endsWith('Ms') ? durationText : countText
  const label = capitalized(
    name.replace(/(?:Bytes|Ms)$/, '').replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
  )
  const text = typeof value === 'number' ? format(value) : value
  return [label, text === null ? undefined : <Text key={name} value={text} />] as const
}

function Topics({ names = [] }: { readonly names: readonly string[] | undefined }) {
  if (names.length === 0) return <Dash />
  return (
    <span class="row">
      {names.map((topic) => (
        <TextLink key={topic} href={path`#/topics/${topic}`} value={topic} />
      ))}
    </span>
  )
}

function fieldsText(fields: ConnectorOffset['offset']): string {
  const { kafka_topic: topic, kafka_partition: partition, kafka_offset: offset } = fields ?? {}
  if (typeof topic === 'string') return `${topic}-${Number(partition)}`
  if (typeof offset === 'number') return countText(offset)
  return Object.entries(fields ?? {})
    .map(([name, value]) => `${name}: ${String(value)}`)
    .join(', ')
}

const offsetColumns: readonly Column<ConnectorOffset>[] = [
  { title: 'Partition', cell: ({ partition }) => <Text value={fieldsText(partition)} /> },
  { title: 'Offset', cell: ({ offset }) => <Text value={fieldsText(offset)} /> }
]

function Offsets({ status }: Props) {
  const resource = useResource<{ readonly offsets: ConnectorOffset[] }>(`${connectorPath(status.name)}/offsets`)
  return (
    <Section title="Offsets" actions={<ResetOffsets status={status} />}>
      <Loaded resource={resource}>
        {({ offsets }) => (
          <Table
            label="Offsets"
            columns={offsetColumns}
            rows={offsets}
            rowKey={({ partition }) => JSON.stringify(partition)}
            pageSize={20}
            empty={<p class="card muted">The connector has no committed offsets.</p>}
          />
        )}
      </Loaded>
    </Section>
  )
}
