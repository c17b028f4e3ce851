import type { BrokerRow, BrokersResponse } from '@gregor/console-api/responses'
import { countText, Loaded, Page, path, plural, Table, Text, Time, useResource, type Column } from '../../ui/index.ts'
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

function summaryOf({ brokers, clusterId }: BrokersResponse): string {
  const up = brokers.filter(({ state }) => state === 'up').length
  return `${up} of ${plural(brokers.length, 'broker')} up${clusterId === null ? '' : ` in cluster ${clusterId}`}`
}

export function BrokerList() {
  const resource = useResource<BrokersResponse>('brokers')
  return (
    <Page title="Brokers" summary={resource.data && summaryOf(resource.data)}>
      <Loaded resource={resource}>
        {({ brokers }) => <Table label="Brokers" columns={columns} rows={brokers} rowKey={({ id }) => id} />}
      </Loaded>
    </Page>
  )
}
