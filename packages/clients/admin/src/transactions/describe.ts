import { checked, type Connection, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DescribeTransactionsApi, type TransactionState } from '@gregor/protocol/messages/describe-transactions'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'

export const describeTransaction = operation({
  name: 'transactions describe',
  summary: 'Returns the state of a transactional id, and the partitions of its open transaction.',
  route: 'GET /transactions/{transactionalId}',
  permission: { transactionalId: 'Describe' },
  input: s.object({ transactionalId: s.name('The transactional id.') }),
  result: s.object({
    id: s.string(),
    state: s.string('Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort.'),
    producerId: s.integer(),
    producerEpoch: s.integer(),
    timeoutMs: s.integer(),
    startMs: s.nullable(s.integer('The start time. Null if no transaction is open.')),
    partitions: s.array(
      s.object(s.partitionFields),
      'Includes only the partitions of topics that the caller may describe.'
    )
  }),
  async run({ cluster }, { transactionalId: id }) {
    const found = await stateOf(await cluster.transactionCoordinator(id), id)
    const { transactionState: state, producerId, producerEpoch, transactionTimeoutMs: timeoutMs } = found
    const isOpen = state === 'Ongoing' || state.startsWith('Prepare')
    const partitions = found.topics.flatMap(({ topic, partitions: all }) =>
      all.map((partition) => ({ topic, partition }))
    )
    const startMs = isOpen ? found.transactionStartTimeMs : null
    return { id, state, producerId, producerEpoch, timeoutMs, startMs, partitions }
  }
})

export async function stateOf(coordinator: Connection, id: string): Promise<TransactionState> {
  const { transactionStates } = await coordinator.request(DescribeTransactionsApi, { transactionalIds: [id] })
  const state = transactionStates[0]!
  if (state.errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) {
    const message = `transactional id ${id} does not exist; \`gregor transactions list\` shows the open transactions`
    throw new KafkaError(message, { code: state.errorCode })
  }
  checked(state.errorCode, `transaction ${id}`)
  return state
}
