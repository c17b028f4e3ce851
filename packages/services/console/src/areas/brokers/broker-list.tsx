import type { BrokerRow, BrokersResponse } from '@gregor/console-api/responses'
import {
  countText,
  Facts,
  Loaded,
  Page,
  path,
  plural,
  Status,
  Table,
  Text,
  Time,
  useResource,
  type Column
} from '../../ui/index.ts'
import { inSyncText, MemoryUse, Roles, DiskSpace, State } from './parts.tsx'

const columns: readonly Column<BrokerRow>[] = [
  {
    title: 'Broker',
    sortBy: ({ id }) => id,
    cell: (broker) => (
      <>
        <div class="row">
          <a href={path`#/brokers/${broker.id}`}>Broker {broker.id}</a>
          <Roles {...broker} />
        </div>
        <Text small value={[broker.listeners[0]?.address, broker.rack].filter(Boolean).join(' · ')} />
      </>
    )
  },
  {
    title: 'State',
    cell: ({ state, fencedMs }) => (
      <>
        <State state={state} />
        {fencedMs !== null && (
          <small>
            since <Time ms={fencedMs} />
          </small>
        )}
      </>
    )
  },
  { title: 'Leaders', kind: 'number', sortBy: ({ leaders }) => leaders, cell: ({ leaders }) => countText(leaders) },
  { title: 'Replicas in sync', kind: 'number', sortBy: ({ replicas }) => replicas, cell: inSyncText },
  { title: 'Fullest disk', cell: fullestDisk },
  {
    title: 'Memory',
    cell: ({ report }) =>
      report && <MemoryUse usedBytes={report.memory.residentBytes} bytesMax={report.memory.budgetBytes} />
  },
  { title: 'Version', kind: 'narrow', cell: ({ report }) => report?.version }
]

function fullestDisk({ report }: BrokerRow) {
  const dir = report?.dirs.toSorted((a, b) => (a.freeBytes ?? 0) - (b.freeBytes ?? 0))[0]
  return dir && <DiskSpace {...dir} />
}

const isUp = ({ state }: BrokerRow): boolean => state === 'up'

const upText = (brokers: readonly BrokerRow[]): string =>
  `${brokers.filter(isUp).length} of ${plural(brokers.length, 'broker')} up`

const summaryOf = ({ brokers, clusterId }: BrokersResponse): string =>
  `${upText(brokers)}${clusterId === null ? '' : ` in cluster ${clusterId}`}`

function Sites({ brokers }: Pick<BrokersResponse, 'brokers'>) {
  if (brokers.every(({ site }) => site === null)) return null
  const facts = [...new Set(brokers.map(({ site }) => site))].map((site) => {
    const own = brokers.filter((broker) => broker.site === site)
    const tone = own.every(isUp) ? 'ok' : own.some(isUp) ? 'warn' : 'bad'
    return [site === null ? 'No site' : `Site ${site}`, <Status tone={tone}>{upText(own)}</Status>] as const
  })
  return <Facts facts={Object.fromEntries(facts)} />
}

export function BrokerList() {
  const resource = useResource<BrokersResponse>('brokers')
  return (
    <Page title="Brokers" summary={resource.data && summaryOf(resource.data)}>
      <Loaded resource={resource}>
        {({ brokers }) => (
          <>
            <Sites brokers={brokers} />
            <Table label="Brokers" columns={columns} rows={brokers} rowKey={({ id }) => id} />
          </>
        )}
      </Loaded>
    </Page>
  )
}
