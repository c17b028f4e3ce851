import type { TopicPartitionRow, TopicPartitions, TopicSummary } from '@gregor/console-api/responses'
import {
  Badge,
  Button,
  type Column,
  Count,
  countText,
  Dash,
  DialogButton,
  Loaded,
  path,
  plural,
  query,
  setQuery,
  Table,
  Time,
  useResource
} from '../../ui/index.ts'
import { AddPartitions, DeleteRecords } from './change-topic.tsx'
import { Health, healthRank, Size } from './figures.tsx'
import { whyMirrored } from './mirror.tsx'
import { Why } from './why.tsx'

export function Partitions({ topic }: { readonly topic: TopicSummary }) {
  const resource = useResource<TopicPartitions>(path`topics/${topic.name}/partitions`)
  const asked = query.value.get('why')
  return (
    <Loaded resource={resource}>
      {({ partitions, denied }) => (
        <>
          <Toolbar topic={topic} partitions={partitions} />
          <Table
            label="Partitions"
            columns={columnsOf(topic.name, denied)}
            rows={partitions.toSorted((a, b) => healthRank(a.health) - healthRank(b.health))}
            rowKey={({ partition }) => partition}
          />
          {asked !== null && <Why topic={topic.name} partition={asked} />}
        </>
      )}
    </Loaded>
  )
}

function Toolbar(props: { readonly topic: TopicSummary; readonly partitions: readonly TopicPartitionRow[] }) {
  const { topic, partitions } = props
  const inSync = partitions.filter(({ health }) => health === 'inSync').length
  const off =
    topic.keeps?.policy.includes('delete') === false ? 'Only compaction deletes records in this topic' : undefined
  return (
    <div class="toolbar">
      <span class="muted" role="status">
        {countText(inSync)} of {plural(partitions.length, 'partition')} in sync
      </span>
      <div class="actions push">
        <DialogButton
          denied={topic.denied.delete}
          off={whyMirrored(topic) ?? off}
          dialog={<DeleteRecords {...props} />}
        >
          Delete records
        </DialogButton>
        <DialogButton denied={topic.denied.grow} off={whyMirrored(topic)} dialog={<AddPartitions topic={topic} />}>
          Add partitions
        </DialogButton>
      </div>
    </div>
  )
}

function columnsOf(topic: string, denied: TopicPartitions['denied']): Column<TopicPartitionRow>[] {
  return [
    {
      title: 'Partition',
      kind: 'narrow',
      sortBy: ({ partition }) => partition,
      cell: ({ partition }) => (
        <a
          class="number-link"
          href={path`#/topics/${topic}?partition=${partition}`}
          aria-label={`Records of partition ${partition}`}
        >
          {partition}
        </a>
      )
    },
    { title: 'State', sortBy: ({ health }) => healthRank(health), cell: (row) => <State row={row} /> },
    {
      title: 'Leader',
      sortBy: ({ leader }) => leader,
      cell: ({ leader }) => (leader < 0 ? <Dash /> : <a href={path`#/brokers/${leader}`}>Broker {leader}</a>)
    },
    { title: 'Replicas', cell: (row) => <Replicas row={row} /> },
    { title: 'Start', kind: 'number', sortBy: ({ start }) => start, cell: ({ start }) => <Count value={start} /> },
    { title: 'End', kind: 'number', sortBy: ({ end }) => end, cell: ({ end }) => <Count value={end} /> },
    {
      title: 'Size',
      kind: 'number',
      sortBy: ({ bytes }) => bytes,
      cell: ({ bytes }) => <Size bytes={bytes} denied={denied.bytes} />
    },
    {
      title: 'Explanation',
      kind: 'actions',
      cell: ({ partition }) => (
        <Button
          small
          kind="quiet"
          label={`Explain partition ${partition}`}
          denied={denied.why}
          onClick={() => setQuery({ why: partition })}
        >
          Explain
        </Button>
      )
    }
  ]
}

function State({ row: { health, gaps, sinceMs } }: { readonly row: TopicPartitionRow }) {
  return (
    <>
      <Health health={health} />
      {sinceMs !== null && (
        <span class="muted">
          {' '}
          since <Time ms={sinceMs} />
        </span>
      )}
      {gaps.map((gap) => (
        <small key={gap}>{gap}</small>
      ))}
    </>
  )
}

function Replicas({ row: { replicas, isr, down } }: { readonly row: TopicPartitionRow }) {
  return (
    <span class="row replicas">
      {replicas.map((id) =>
        isr.includes(id) && !down.includes(id) ? (
          <Badge key={id}>{id}</Badge>
        ) : (
          <Badge key={id} tone="warn">
            {id} is {down.includes(id) ? 'down' : 'not in sync'}
          </Badge>
        )
      )}
    </span>
  )
}
