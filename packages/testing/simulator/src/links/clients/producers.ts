import { checked, type ClientContext, partitionText, Producer } from '@gregor/client'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { Violation } from '../../types.ts'
import { recordOf, type Sent, type Transaction } from '../ledger.ts'
import type { KnownPartition } from '../topics.ts'
import type { Behavior, Scene, Session } from './client-loop.ts'

const TRANSACTION_TIMEOUT_MS = 3_000

/** Each producer has its own keys, so that the order of a key's records is known. */
function newRecords(
  { world: { random, nowMs }, ledger }: Scene,
  place: KnownPartition,
  fields: Partial<Sent> = {}
): Sent[] {
  return Array.from({ length: 1 + random.int(3) }, () => {
    const key = `${fields.transaction === undefined ? 'key' : 'transactional'}-${random.int(8)}`
    const keyed = place.topic === 'compacted' ? { key, isTombstone: random.chance(0.2) } : {}
    return ledger.add({ ...place, ...keyed, ...fields, sentMs: nowMs })
  })
}

/** Sends one batch, and notes its acknowledgement. Rejects unless the result is a success or a sequence error. */
async function produce({ world }: Scene, session: Session, records: readonly Sent[], batch: Buffer): Promise<boolean> {
  const place = records[0]!
  const topicData = [
    { name: place.topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: place.partition, records: batch }] }
  ]
  return session.cluster.withLeader(place, async (leader) => {
    const origin = session.origin()
    const message = { transactionalId: null, acks: -1, timeoutMs: 1_500, topicData }
    const { responses } = await leader.request(ProduceApi, message, { max: 11 })
    const { errorCode, baseOffset, errorMessage } = responses[0]!.partitionResponses[0]!
    if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return false
    checked(errorCode, partitionText(place), errorMessage)
    for (const [index, sent] of records.entries())
      sent.ack = { ...origin, atMs: world.nowMs, offset: baseOffset + index }
    world.count(origin.isForwarded ? 'forwarded' : 'acknowledged', records.length)
    return true
  })
}

/** Writes to each of the partitions, without a producer id and without retries. */
export const plainProducer =
  (scene: Scene, places: readonly KnownPartition[]): Behavior =>
  async (session) =>
  async () => {
    const writes = places.map(async (place) => {
      const records = newRecords(scene, place)
      const batch = buildRecordBatch({ records: records.map((sent) => recordOf(sent, session.clock.wallMs())) })
      await produce(scene, session, records, batch)
    })
    for (const result of await Promise.allSettled(writes)) if (result.status === 'rejected') throw result.reason
  }

export async function newProducerId({ cluster }: ClientContext): Promise<number> {
  const message = { transactionalId: null, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS }
  const { errorCode, producerId } = await cluster.request(InitProducerIdApi, message)
  checked(errorCode, 'InitProducerId')
  return producerId
}

/**
 * Keeps its producer id and its unacknowledged batch when it moves to the other cluster, like an application that keeps
 * running. If `ambiguousId` is set, the producer instead restarts at each switchover, and uses that id in term 1.
 */
export function idempotentProducer(
  scene: Scene,
  places: readonly KnownPartition[],
  ambiguousId: number | undefined
): Behavior {
  const { world, ledger } = scene
  let identity: { producerId: number; term: number; sequences: Map<KnownPartition, number> } | undefined
  let pending: { place: KnownPartition; records: Sent[]; batch: Buffer } | undefined
  return async (session) => async () => {
    const current = session.origin().term
    if (ambiguousId !== undefined && identity !== undefined && identity.term !== current) {
      pending = undefined
      identity = current === 1 ? { producerId: ambiguousId, term: 1, sequences: new Map() } : undefined
    }
    identity ??= { producerId: await newProducerId(session), term: current, sequences: new Map() }
    const { producerId, sequences, term } = identity
    if (pending === undefined) {
      const place = world.random.pick(places)!
      const records = newRecords(scene, place)
      const baseSequence = sequences.get(place) ?? 0
      sequences.set(place, baseSequence + records.length)
      const contents = records.map((sent) => recordOf(sent, session.clock.wallMs()))
      pending = {
        place,
        records,
        batch: buildRecordBatch({ records: contents, producerId, producerEpoch: 0, baseSequence })
      }
    }
    const isInOrder = await produce(scene, session, pending.records, pending.batch)
    if (!isInOrder && ledger.isCleanSince(term)) {
      const batch = `the batch of producer ${producerId} with ${pending.records[0]!.id}`
      throw new Violation('K2', `${partitionText(pending.place)}: ${batch} is out of order, although nothing was lost`)
    }
    // Ignore some responses and resend the batch, so that some retries span a switchover even if no request failed.
    if (isInOrder && world.random.chance(0.25)) return
    pending = undefined
    if (!isInOrder || world.random.chance(0.08)) identity = undefined
  }
}

export async function openTransactional(session: Session, transactionalId: string): Promise<Producer> {
  const producer = new Producer(session, { transaction: { transactionalId, timeoutMs: TRANSACTION_TIMEOUT_MS } })
  await producer.initTransactions()
  return producer
}

/** Sends records with Gregor's own producer, and notes their acknowledgements. */
export async function send(
  { world }: Scene,
  session: Session,
  producer: Producer,
  records: readonly Sent[]
): Promise<void> {
  const origin = session.origin()
  const results = await producer.send(
    records.map((sent) => ({ ...recordOf(sent, session.clock.wallMs()), topic: sent.topic, partition: sent.partition }))
  )
  for (const [index, result] of results.entries()) {
    if ('error' in result) throw result.error
    records[index]!.ack = { ...origin, atMs: world.nowMs, offset: result.offset }
  }
}

export async function commit({ world }: Scene, producer: Producer, transaction: Transaction): Promise<void> {
  transaction.outcome = 'unknown'
  await producer.commitTransaction()
  transaction.outcome = 'committed'
  world.count('transactions')
}

/** Writes transactions that span partitions. Some stay open for a second, and some are aborted. */
export const transactionalProducer =
  (scene: Scene, places: readonly KnownPartition[]): Behavior =>
  async (session) => {
    const { random } = scene.world
    const producer = await openTransactional(session, 'writer')
    return async () => {
      const transaction: Transaction = { outcome: 'open' }
      producer.beginTransaction()
      const chosen = places.filter(() => random.chance(0.7))
      await send(
        scene,
        session,
        producer,
        chosen.flatMap((place) => newRecords(scene, place, { transaction }))
      )
      await session.pause(random.skewed(0, 1_200))
      await (random.chance(0.25) ? producer.abortTransaction() : commit(scene, producer, transaction))
    }
  }
