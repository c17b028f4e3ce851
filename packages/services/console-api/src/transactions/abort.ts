import { checked, type Cluster, type Connection, leadersOf, partitionText } from '@gregor/client'
import { HttpError, type HttpRequest, rights } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { DescribeTransactionsApi } from '@gregor/protocol/messages/describe-transactions'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { WriteTxnMarkersApi } from '@gregor/protocol/messages/write-txn-markers'
import type { Fields } from '../fields.ts'
import { surveyTransactions } from './survey.ts'

/** The type of key for a transactional id in FindCoordinator. */
const TRANSACTION_KEY = 1

const ended = (): HttpError => new HttpError(409, 'Nothing was aborted: this transaction has ended meanwhile.')

/**
 * Aborts the transaction of `id` that began at `startMs`, as a new instance of its producer would. The coordinator then ends it
 * in all partitions. A marker in one partition would leave the producer free to commit the rest.
 */
export async function abortCoordinated({ session, caller }: HttpRequest, body: Fields): Promise<void> {
  const id = body.text('id')
  const startMs = body.integer('startMs', { max: Number.MAX_SAFE_INTEGER })
  caller.require(rights.transactionalId.write, id)
  const coordinator = await coordinatorOf(session.cluster, id)
  const { transactionState, transactionStartTimeMs, transactionTimeoutMs, producerId, producerEpoch } = await stateOf(
    coordinator,
    id
  )
  if (transactionState !== 'Ongoing' || transactionStartTimeMs !== startMs) throw ended()
  const { errorCode } = await coordinator.request(InitProducerIdApi, {
    transactionalId: id,
    transactionTimeoutMs,
    producerId,
    producerEpoch
  })
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.PRODUCER_FENCED) throw ended()
  // This code tells that the transaction is ending, but not how.
  if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS) checked(errorCode, `transaction ${id} was not aborted`)
  if ((await stateOf(coordinator, id)).transactionState.endsWith('Commit')) throw ended()
  const details = `producer ${producerId}, open since ${new Date(startMs).toISOString()}`
  caller.changed({ operation: 'AbortTransaction', resource: `transactionalId ${id}`, details })
}

async function coordinatorOf(cluster: Cluster, id: string): Promise<Connection> {
  const connection = await cluster.any()
  const { coordinators } = await connection.request(
    FindCoordinatorApi,
    { keyType: TRANSACTION_KEY, coordinatorKeys: [id] },
    { min: 4 }
  )
  const found = coordinators[0]!
  checked(found.errorCode, `the coordinator of transaction ${id}`, found.errorMessage)
  return cluster.at(found)
}

async function stateOf(coordinator: Connection, id: string) {
  const { transactionStates } = await coordinator.request(DescribeTransactionsApi, { transactionalIds: [id] })
  const state = transactionStates[0]!
  checked(state.errorCode, `transaction ${id}`)
  return state
}

/** Aborts the transaction that begins at `offset` of a partition by a marker, if no coordinator knows it (KIP-664). */
export async function abortOrphan({ session: { cluster }, caller, node }: HttpRequest, body: Fields): Promise<void> {
  caller.require(rights.cluster.alter)
  const place = { topic: body.text('topic'), partition: body.integer('partition') }
  const offset = body.offset('offset')
  const name = partitionText(place)
  caller.require(rights.topic.read, place.topic)
  const { orphans, missing } = await surveyTransactions(node, () => [place])
  if (missing.length > 0)
    throw new HttpError(503, `Nothing was aborted, because not all coordinators answer: ${missing.join('; ')}.`)
  const orphan = orphans.find(({ currentTxnStartOffset }) => currentTxnStartOffset === offset)
  const leader = (await leadersOf(cluster, [place])).get(name)
  if (orphan === undefined || leader === undefined)
    throw new HttpError(
      409,
      `Nothing was aborted: no transaction without a coordinator begins at ${offset} of ${name}.`
    )
  const { producerId, producerEpoch } = orphan
  const topics = [{ name: place.topic, partitionIndexes: [place.partition] }]
  const coordinatorEpoch = Math.max(0, orphan.coordinatorEpoch)
  const connection = await cluster.broker(leader)
  const { markers } = await connection.request(WriteTxnMarkersApi, {
    markers: [{ producerId, producerEpoch, coordinatorEpoch, transactionResult: false, topics }]
  })
  checked(
    markers[0]?.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR,
    `the transaction in ${name} was not aborted`
  )
  caller.changed({
    operation: 'AbortTransaction',
    resource: `topic ${place.topic}`,
    details: `producer ${producerId}, from ${offset} of ${name}`
  })
}
