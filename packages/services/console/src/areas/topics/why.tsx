import type { ResultOf } from '@gregor/admin'
import type { explainPartition } from '@gregor/admin/why'
import {
  Callout,
  type Column,
  Command,
  Dialog,
  gregor,
  Loaded,
  path,
  Sentence,
  setQuery,
  Status,
  Table,
  useResource
} from '../../ui/index.ts'

type PartitionExplanation = ResultOf<typeof explainPartition>

const columns: readonly Column<PartitionExplanation['replicas'][number]>[] = [
  { title: 'Replica', kind: 'narrow', cell: ({ broker }) => <a href={path`#/brokers/${broker}`}>Broker {broker}</a> },
  {
    title: 'Role',
    kind: 'narrow',
    cell: ({ role, isUnreachable }) =>
      isUnreachable ? (
        <Status tone="bad">no response</Status>
      ) : (
        <Status tone={role === 'leader' || role === 'in sync' ? 'ok' : 'warn'}>{role}</Status>
      )
  },
  { title: 'Details', kind: 'wide', cell: ({ note }) => note !== null && <Sentence value={note} /> }
]

export function Why({ topic, partition }: { readonly topic: string; readonly partition: string }) {
  const why = useResource<PartitionExplanation>(path`/admin/v1/why/partitions/${topic}/${partition}`)
  return (
    <Dialog wide title={`Partition ${topic}-${partition}`} onClose={() => setQuery({ why: undefined })}>
      <Loaded resource={why}>{(explanation) => <Explanation {...explanation} />}</Loaded>
      <Command line={gregor('why', `${topic}-${partition}`)} />
    </Dialog>
  )
}

function Explanation({ acksAll, replicas, move, tier, todo }: PartitionExplanation) {
  return (
    <>
      <Callout tone={acksAll.accepted ? 'info' : 'bad'}>
        <Sentence value={`${acksAll.text}.`} />{' '}
        {move &&
          `The partition is being reassigned to brokers ${move.replicas.filter((id) => !move.removing.includes(id)).join(', ')}.`}
      </Callout>
      <Table label="Replicas" columns={columns} rows={replicas} rowKey={({ broker }) => broker} />
      {tier !== null && (
        <div class="field">
          <h3>Tiered storage</h3>
          {tier.sentences.map((sentence) => (
            <p key={sentence}>
              <Sentence value={sentence} />
            </p>
          ))}
        </div>
      )}
      {todo.length > 0 && (
        <div class="field">
          <h3>What to do</h3>
          <ul>
            {todo.map((step) => (
              <li key={step}>
                <Sentence value={`${step}.`} />
              </li>
            ))}
          </ul>
        </div>
      )}
    </>
  )
}
