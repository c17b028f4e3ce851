import type { BrokerResponse, BrokerReport } from '@gregor/console-api/responses'
import type { ComponentChildren } from 'preact'
import {
  Ago,
  Badge,
  Callout,
  countText,
  durationText,
  Facts,
  Loaded,
  Page,
  path,
  Section,
  sizeText,
  Table,
  Tabs,
  Text,
  useResource,
  type Column,
  type PageProps,
  type Resource
} from '../../ui/index.ts'
import { Configs } from '../configs/index.tsx'
import { BrokerActions, DrainProgress } from './drain.tsx'
import { inSyncText, MemoryUse, Roles, DiskSpace, State } from './parts.tsx'

export function Broker({ params: { id } }: PageProps<'id'>) {
  return (
    <BrokerPage id={id}>
      {(resource) => <Loaded resource={resource}>{(broker) => <Details {...broker} />}</Loaded>}
    </BrokerPage>
  )
}

export function BrokerConfigs({ params: { id } }: PageProps<'id'>) {
  return <BrokerPage id={id}>{() => <Configs type="broker" name={id} />}</BrokerPage>
}

interface BrokerPageProps {
  readonly id: string
  readonly children: (resource: Resource<BrokerResponse>) => ComponentChildren
}

function BrokerPage({ id, children }: BrokerPageProps) {
  const resource = useResource<BrokerResponse>(path`brokers/${id}`)
  const broker = resource.data
  const tabs = [
    { label: 'State', href: path`#/brokers/${id}` },
    { label: 'Configs', href: path`#/brokers/${id}/configs` }
  ]
  return (
    <Page
      title={`Broker ${id}`}
      parent={{ label: 'Brokers', href: '#/brokers' }}
      badges={broker && <Roles {...broker} />}
      actions={broker && <BrokerActions {...broker} />}
    >
      <Tabs label="Broker" tabs={tabs} />
      {children(resource)}
    </Page>
  )
}

function Details(broker: BrokerResponse) {
  const { id, state, fencedMs, report, listeners } = broker
  return (
    <>
      {broker.isDraining && <DrainProgress id={id} />}
      {report === null && <NoReport {...broker} />}
      <Facts
        facts={{
          State: <State state={state} />,
          Fenced: fencedMs === null ? undefined : <Ago ms={fencedMs} />,
          Leaders: countText(broker.leaders),
          'Replicas in sync': inSyncText(broker),
          Site: broker.site === null ? undefined : <Text value={broker.site} />,
          Rack: broker.rack === null ? undefined : <Text value={broker.rack} />,
          ...(report && { Version: report.version, Started: <Ago ms={report.startedMs} />, Clock: clockText(report) })
        }}
      />
      {report && <Resources {...report} />}
      {report && report.roundTrips.length > 0 && (
        <Section title="Round trips">
          <Table
            label="Round trips"
            columns={roundTripColumns}
            rows={report.roundTrips}
            rowKey={({ peer }) => String(peer)}
          />
        </Section>
      )}
      <Section title="Listeners">
        <Table label="Listeners" columns={listenerColumns} rows={listeners} rowKey={({ name }) => name} />
      </Section>
    </>
  )
}

function NoReport({ state }: BrokerResponse) {
  if (state === 'up' || state === 'stopping') {
    return <Callout>This broker has not reported its disks and memory. It is overloaded or unreachable.</Callout>
  }
  return (
    <Callout tone="warn">
      This broker is down, unreachable or still starting. If it is permanently lost, drain it and then remove it.{' '}
      <a href="#/?runbook=broker-down">Open the runbook</a>
    </Callout>
  )
}

function clockText({ clockAheadMs }: BrokerReport): string {
  return Math.abs(clockAheadMs) < 50
    ? 'In sync'
    : `${durationText(Math.abs(clockAheadMs))} ${clockAheadMs > 0 ? 'ahead' : 'behind'}`
}

function Resources({ dirs, memory }: BrokerReport) {
  return (
    <>
      <Section title="Log directories">
        <Table label="Log directories" columns={dirColumns} rows={dirs} rowKey={(dir) => dir.path} />
      </Section>
      <Section
        title="Memory budget"
        summary="Clients are delayed while the memory budget for requests or responses is exhausted."
      >
        <Facts
          facts={{
            'Whole process': <MemoryUse usedBytes={memory.residentBytes} bytesMax={memory.budgetBytes} />,
            Requests: <MemoryUse {...memory.requests} />,
            Responses: <MemoryUse {...memory.answers} />
          }}
        />
      </Section>
    </>
  )
}

const dirColumns: readonly Column<BrokerReport['dirs'][number]>[] = [
  {
    title: 'Path',
    kind: 'wide',
    cell: (dir) => (
      <>
        <Text mono value={dir.path} /> {dir.isCordoned && <Badge>cordoned</Badge>}
        {dir.failure !== null && <small class="problem">{dir.failure}</small>}
      </>
    )
  },
  { title: 'Logs', kind: 'number', cell: ({ logs }) => countText(logs) },
  { title: 'Size', kind: 'number', cell: ({ logBytes }) => sizeText(logBytes) },
  {
    title: 'Disk',
    cell: (dir) => (
      <>
        <DiskSpace {...dir} />
        {dir.fullInMs !== null && <small>full in {durationText(dir.fullInMs)} at the current rate</small>}
      </>
    )
  }
]

const roundTripColumns: readonly Column<BrokerReport['roundTrips'][number]>[] = [
  { title: 'Node', cell: ({ peer }) => String(peer) },
  { title: 'Rack', cell: ({ rack }) => rack !== null && <Text value={rack} /> },
  { title: 'Round trip', kind: 'number', cell: ({ ms }) => `${ms.toFixed(1)} ms` }
]

const listenerColumns: readonly Column<BrokerResponse['listeners'][number]>[] = [
  { title: 'Name', cell: ({ name }) => <Text value={name} /> },
  { title: 'Address', cell: ({ address }) => <Text mono value={address} /> },
  { title: 'Protocol', cell: ({ protocol }) => protocol }
]
