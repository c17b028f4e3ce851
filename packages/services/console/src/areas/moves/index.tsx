import type { ResultOf } from '@gregor/admin'
import type { describeBalance } from '@gregor/admin/moves'
import type { ReassignmentRow, ReassignmentsResponse } from '@gregor/console-api/responses'
import {
  actionColumn,
  type Column,
  DialogButton,
  durationText,
  Empty,
  Loaded,
  Meter,
  Page,
  type Pages,
  path,
  Section,
  Sentence,
  sizeText,
  Status,
  Table,
  TextLink,
  useResource
} from '../../ui/index.ts'
import { partitionName } from '../groups/offsets.ts'
import { CancelDialog, MoveDialog } from './dialogs.tsx'

export const pages: Pages = { '/reassignments': Reassignments }

function Reassignments() {
  const resource = useResource<ReassignmentsResponse>('reassignments', { everyMs: 2000 })
  const { data } = resource
  const move = data && (
    <DialogButton kind="primary" denied={data.denied.alter} dialog={<MoveDialog bootstrap={data.bootstrap} />}>
      Move a partition
    </DialogButton>
  )
  return (
    <Page title="Reassignments" summary="Partitions that are moving to other brokers." actions={move}>
      <Loaded resource={resource}>
        {(response) => (
          <Table
            label="Moving partitions"
            columns={columnsOf(response)}
            rows={response.moving}
            rowKey={partitionName}
            empty={<NoMoves />}
          />
        )}
      </Loaded>
      {data && <Balancer />}
    </Page>
  )
}

function NoMoves() {
  return (
    <Empty title="No partition is moving">
      <p>
        Partitions move when the balancer evens out the load, when you <a href="#/brokers">drain a broker</a>, or when
        you move one yourself.
      </p>
    </Empty>
  )
}

const columnsOf = ({ denied, bootstrap }: ReassignmentsResponse): readonly Column<ReassignmentRow>[] => [
  {
    title: 'Partition',
    sortBy: partitionName,
    cell: (move) => (
      <TextLink href={path`#/topics/${move.topic}/partitions?why=${move.partition}`} value={partitionName(move)} />
    )
  },
  { title: 'From brokers', cell: ({ original }) => original.join(', ') },
  { title: 'To brokers', cell: ({ target }) => target.join(', ') },
  {
    title: 'Progress',
    kind: 'wide',
    cell: ({ hasLeader, copies }) =>
      hasLeader ? (
        copies.map((copy) => (
          <p key={copy.broker}>
            <Copy {...copy} />
          </p>
        ))
      ) : (
        <Status tone="bad">No leader to copy from</Status>
      )
  },
  {
    title: 'Time left',
    kind: 'number',
    sortBy: ({ secondsLeft }) => secondsLeft,
    cell: ({ secondsLeft }) => (secondsLeft === null ? 'Unknown' : durationText(Math.max(1, secondsLeft) * 1000))
  },
  actionColumn((move) => (
    <DialogButton
      small
      label={`Stop moving ${partitionName(move)}`}
      denied={denied.alter}
      dialog={<CancelDialog move={move} bootstrap={bootstrap} />}
    >
      Stop
    </DialogButton>
  ))
]

function Copy({ broker, state, bytes, totalBytes, bytesPerSecond }: ReassignmentRow['copies'][number]) {
  if (state === 'down') return <Status tone="warn">Waiting for broker {broker}, which is down</Status>
  if (state === 'in sync') return <Status tone="ok">Broker {broker} has copied everything</Status>
  if (bytes === null || totalBytes === null) return <Status tone="info">Broker {broker} is copying the records</Status>
  return (
    <Meter share={bytes / totalBytes}>
      Broker {broker} has {sizeText(bytes)} of {sizeText(totalBytes)}
      {bytesPerSecond !== null && <span class="muted"> · {sizeText(bytesPerSecond)}/s</span>}
    </Meter>
  )
}

type Balance = ResultOf<typeof describeBalance>

const isBalanced = ({ moving, moves, stuck }: Balance): boolean => moving.length + moves.length + stuck.length === 0

function headlineOf(balance: Balance): string {
  if (isBalanced(balance)) return 'The cluster is balanced.'
  if (balance.state === 'off')
    return 'The balancer is off. To turn it on, set `gregor.balance.enable` to true for all brokers.'
  if (balance.reason !== undefined) return `The balancer is waiting: ${balance.reason}.`
  return balance.moving.length > 0
    ? 'The cluster is being balanced.'
    : 'The cluster is not balanced. Moves will start within a minute.'
}

function Balancer() {
  // Poll less often than usual, because the controller computes a plan for each request.
  const resource = useResource<Balance>('/admin/v1/balance', { everyMs: 15_000 })
  return (
    <Section title="Balancer">
      <Loaded resource={resource}>
        {(balance) => (
          <>
            <p class="card">
              <Status tone={isBalanced(balance) ? 'ok' : 'info'}>
                <Sentence value={headlineOf(balance)} />
              </Status>
            </p>
            <Lines title="Replicas that cannot be moved" lines={balance.stuck.map(({ text }) => text)} />
            <Lines title="Planned moves" lines={balance.moves.map(({ text }) => text)} />
            <Lines title="Why the brokers remain unbalanced" lines={balance.notes} />
          </>
        )}
      </Loaded>
    </Section>
  )
}

function Lines({ title, lines }: { readonly title: string; readonly lines: readonly string[] }) {
  if (lines.length === 0) return null
  return (
    <Table
      label={title}
      columns={[{ title, kind: 'wide', cell: (line) => <Sentence value={line} /> }]}
      rows={lines}
      rowKey={String}
      pageSize={20}
    />
  )
}
