import type { TransactionRow, TransactionsResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  actionColumn,
  Button,
  type Column,
  dialogFor,
  durationText,
  Empty,
  Loaded,
  Page,
  Status,
  Table,
  Text,
  useResource
} from '../../ui/index.ts'
import { Incomplete } from '../groups/incomplete.tsx'
import { NameLinks } from '../groups/name-links.tsx'
import { Abort } from './abort.tsx'
import { Holds, transactionName } from './holds.tsx'

export function Transactions() {
  const resource = useResource<TransactionsResponse>('transactions')
  // The dialog keeps the selected transaction, even if its producer starts a new one.
  const aborted = useSignal<TransactionRow | undefined>(undefined)
  const columns = columnsOf((row) => (aborted.value = row))
  return (
    <Page
      title="Transactions"
      summary={
        <>
          Open transactions, oldest first. Consumers with <code>read_committed</code> wait until these transactions end.
        </>
      }
    >
      <Loaded resource={resource}>
        {({ transactions, missing, isFiltered }) => (
          <>
            <Incomplete reasons={missing} />
            <Table
              label="Open transactions"
              columns={columns}
              rows={transactions}
              rowKey={keyOf}
              empty={missing.length === 0 && <NoneOpen isFiltered={isFiltered} />}
            />
          </>
        )}
      </Loaded>
      {dialogFor(aborted, (row) => (
        <Abort transaction={row} />
      ))}
    </Page>
  )
}

const keyOf = ({ id, producerId, holds: [hold] }: TransactionRow): string =>
  id === null ? `${producerId} ${hold?.topic} ${hold?.partition}` : String(producerId)

const columnsOf = (abort: (row: TransactionRow) => void): readonly Column<TransactionRow>[] => [
  {
    title: 'Transaction',
    cell: ({ id, producerId, producerEpoch }) => (
      <>
        <Text strong value={id ?? 'No coordinator'} />
        <small>
          Producer {producerId}, epoch {producerEpoch}
        </small>
      </>
    )
  },
  { title: 'State', kind: 'narrow', cell: (row) => <Age {...row} /> },
  { title: 'Blocked partitions', kind: 'wide', cell: ({ holds }) => <Holds holds={holds} /> },
  { title: 'Groups', cell: ({ groups }) => <NameLinks area="groups" names={groups} /> },
  actionColumn((row) => (
    <Button
      small
      changes
      kind="danger"
      label={`Abort ${transactionName(row)}`}
      denied={row.denied.abort}
      off={row.state === 'Ongoing' ? undefined : 'The transaction is already completing'}
      onClick={() => abort(row)}
    >
      Abort
    </Button>
  ))
]

function Age(row: TransactionRow) {
  return (
    <>
      <Status tone={row.hanging ? 'warn' : 'neutral'}>
        {row.hanging ? 'Hanging' : 'Open'} for {durationText(row.ageMs)}
      </Status>
      <small>{outlook(row)}</small>
    </>
  )
}

function outlook({ state, ageMs, timeoutMs }: TransactionRow): string {
  if (timeoutMs === null) return 'Never times out'
  if (state !== 'Ongoing') return state === 'PrepareCommit' ? 'Being committed' : 'Being aborted'
  return ageMs < timeoutMs ? `Times out in ${durationText(timeoutMs - ageMs)}` : 'Times out now'
}

function NoneOpen({ isFiltered }: Pick<TransactionsResponse, 'isFiltered'>) {
  return (
    <Empty title={isFiltered ? 'No open transactions are visible to you' : 'No transaction is open'}>
      {isFiltered && <p>You need the Describe permission on a transactional id to see its transaction.</p>}
      <p>
        A producer with a <code>transactional.id</code> is listed here from the time it writes its first record until it
        commits.
      </p>
    </Empty>
  )
}
