import type { ResultOf } from '@gregor/admin'
import type { listDeadLetters } from '@gregor/admin/queues'
import type { GroupResponse } from '@gregor/console-api/responses'
import {
  type Column,
  Command,
  countText,
  Dash,
  Empty,
  gregor,
  Loaded,
  path,
  plural,
  Table,
  Text,
  TextBlock,
  TextLink,
  Time,
  useResource,
  withQuery
} from '../../ui/index.ts'

type Listing = ResultOf<typeof listDeadLetters>
type Letter = Listing['letters'][number]

const recordName = ({ topic, partition, offset }: Letter['letter']): string => `${topic}-${partition}@${offset}`

const columns: readonly Column<Letter>[] = [
  {
    title: 'Record',
    kind: 'narrow',
    cell: (job) => {
      const { topic, partition, offset: at } = job.letter
      return (
        <TextLink
          href={withQuery(path`#/topics/${topic}`, { partition, from: 'offset', at })}
          value={recordName(job)}
        />
      )
    }
  },
  { title: 'Reason', kind: 'wide', cell: ({ reason }) => <Text value={reason} /> },
  { title: 'Attempts', kind: 'number', cell: ({ tries }) => (tries === null ? <Dash /> : countText(tries)) },
  { title: 'Time', kind: 'narrow', cell: ({ diedMs }) => <Time ms={diedMs} /> }
]

const errorOf = (job: Letter) =>
  job.error !== null && <TextBlock label={`Error of ${recordName(job)}`} value={job.error} />

export function DeadLetters({ group: { id, share } }: { readonly group: GroupResponse }) {
  const hasTopic = share?.deadLetters != null
  // Each request reads all pending dead letters.
  const listing = useResource<Listing>(hasTopic ? path`/admin/v1/queues/${id}/dead-letters` : undefined, {
    everyMs: 15_000
  })
  if (!hasTopic)
    return (
      <Empty title="No dead-letter topic">
        This group drops failed jobs. Run <code>gregor queue setup</code> to keep them.
      </Empty>
    )
  return <Loaded resource={listing}>{(data) => <Letters {...data} />}</Loaded>
}

function Letters({ group, total, letters }: Listing) {
  const [first] = letters
  if (first === undefined)
    return (
      <Empty title="No pending dead letters">A job appears here when it is rejected or has no attempts left.</Empty>
    )
  return (
    <>
      <Table
        label="Dead letters"
        columns={columns}
        rows={letters}
        rowKey={({ letter }) => recordName(letter)}
        detail={errorOf}
      />
      <p>
        {plural(total, 'dead letter')} pending{total > letters.length && `, of which ${letters.length} are listed`}.
        This command resends one job. Without a record, it resends all jobs.
      </p>
      <Command line={gregor('queue', 'redrive', group, recordName(first), '--execute')} />
    </>
  )
}
