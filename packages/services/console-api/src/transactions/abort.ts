import * as s from '@gregor/admin/schema'
import { surveyTransactions } from '@gregor/admin/transactions'
import { checked, leadersOf, partitionText } from '@gregor/client'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { WriteTxnMarkersApi } from '@gregor/protocol/messages/write-txn-markers'
import { asBroker } from '@gregor/runtime'
import { bodyOf, long } from '../input.ts'

/**
 * Writes an abort marker for an orphaned transaction that starts at `offset` in a partition (KIP-664). This is not
 * implemented as an admin operation, because it must verify that no coordinator owns the transaction. That check
 * requires the broker's own permissions.
 */
export async function abortOrphan(request: HttpRequest): Promise<void> {
  const { caller, node } = request
  const { cluster } = request.session
  caller.require(permissions.cluster.alter)
  const { offset, ...place } = await bodyOf(request, s.object({ topic: s.name(), partition: s.id(), offset: long }))
  const name = partitionText(place)
  caller.require(permissions.topic.read, place.topic)
  const { orphans, missing } = await asBroker(node, (session) => surveyTransactions(session, () => [place]))
  if (missing.length > 0)
    throw new HttpError(503, `Nothing was aborted, because some coordinators did not respond: ${missing.join('; ')}.`)
  const orphan = orphans.find(({ currentTxnStartOffset }) => currentTxnStartOffset === offset)
  const leader = (await leadersOf(cluster, [place])).get(name)
  if (orphan === undefined || leader === undefined)
    throw new HttpError(
      409,
      `Nothing was aborted: no orphaned transaction (one without a coordinator) starts at offset ${offset} of ${name}.`
    )
  const { producerId, producerEpoch } = orphan
  const topics = [{ name: place.topic, partitionIndexes: [place.partition] }]
  const coordinatorEpoch = Math.max(0, orphan.coordinatorEpoch)
  const connection = await cluster.broker(leader)
  const { markers } = await connection.request(WriteTxnMarkersApi, {
    markers: [{ producerId, producerEpoch, coordinatorEpoch, transactionResult: false, topics }]
  })
  const errorCode = markers[0]?.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR
  checked(errorCode, `the transaction in ${name} was not aborted`)
  caller.changed({
    operation: 'AbortTransaction',
    resource: `topic ${place.topic}`,
    details: `producer ${producerId}, from ${offset} of ${name}`
  })
}
