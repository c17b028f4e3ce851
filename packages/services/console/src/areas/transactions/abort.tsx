import type { TransactionRow } from '@gregor/console-api/responses'
import { ActDialog, api, Callout, commandLine, notify } from '../../ui/index.ts'
import { Holds, transactionName } from './holds.tsx'

export function Abort({ transaction }: { readonly transaction: TransactionRow }) {
  const { id, startMs, holds } = transaction
  const name = transactionName(transaction)
  async function abort(): Promise<void> {
    const { topic, partition, offset } = holds[0] ?? {}
    if (id === null) await api.post('transactions/abort', { topic, partition, offset })
    else await api.post('/admin/v1/transactions/abort', { transactionalId: id, startMs })
    notify(`Aborted ${name}. Consumers can continue.`)
  }
  return (
    <ActDialog title={`Abort ${name}`} act="Abort permanently" danger command={commandOf(transaction)} onAct={abort}>
      <div class="card">
        <Holds holds={holds} />
      </div>
      <p>
        Consumers with <code>read_committed</code> continue, and never see the records of this transaction. This cannot
        be undone.
      </p>
      <Callout tone={id === null ? 'info' : 'warn'}>
        {id === null
          ? 'No coordinator knows about this transaction, so only an abort can end it.'
          : 'If the producer is still running, it is fenced: its next request fails, and it must be restarted.'}
      </Callout>
    </ActDialog>
  )
}

function commandOf({ id, holds: [hold] }: TransactionRow): string {
  const act =
    id === null
      ? ['abort', '--topic', hold?.topic, '--partition', hold?.partition, '--start-offset', hold?.offset]
      : ['forceTerminateTransaction', '--transactionalId', id]
  return commandLine('kafka-transactions.sh', '--bootstrap-server', 'BROKER:9092', ...act)
}
