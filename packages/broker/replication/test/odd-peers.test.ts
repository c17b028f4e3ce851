import { expect, test } from '@jest/globals'
import { BATCH, computeCrc, ErrorCode, hasWholeBatch } from '@gregor/protocol'
import type { Push } from '@gregor/rpc'
import fc from 'fast-check'
import { batchOf, SimCluster, topicId, valuesOf } from './support/sim-cluster.ts'

const position = fc.oneof(fc.integer({ min: -2, max: 12 }), fc.constantFrom(-(2 ** 53) + 1, 2 ** 31, 2 ** 53 - 1))
const small = fc.integer({ min: 0, max: 3 })
const int32 = fc.oneof(fc.integer({ min: -2, max: 5 }), fc.constantFrom(-(2 ** 31), 2 ** 31 - 1))
const uint32 = fc.oneof(small, fc.constant(2 ** 32 - 1))

const fromFollower = fc.record({
  follow: fc.array(
    fc.record({
      handle: small,
      session: small,
      topicId: fc.constantFrom<string>(topicId, '', 'nobody knows it'),
      partition: int32,
      leaderEpoch: int32,
      logEndOffset: position,
      lastEpoch: int32,
      logStartOffset: position,
      flushedOffset: position,
      mirrorTerm: fc.constantFrom(0, 0, 0, 1),
      acknowledgesLogStart: fc.boolean(),
      lacksRoom: fc.boolean()
    }),
    { maxLength: 3 }
  ),
  acknowledge: fc.array(
    fc.record({
      handle: small,
      session: small,
      flushedOffset: position,
      logStartOffset: position,
      lacksRoom: fc.boolean(),
      awaitsHighWatermark: fc.boolean()
    }),
    { maxLength: 3 }
  ),
  unfollow: fc.array(small, { maxLength: 2 }),
  brokerEpoch: position,
  heartbeat: fc.boolean(),
  echoes: fc.boolean(),
  echoMicros: fc.integer(),
  takesParts: fc.boolean(),
  servesConsumers: fc.boolean()
})

/**
 * Generates batches that could follow the first record. Each has one corrupted byte. In half of them, the checksum
 * still matches.
 */
const records = fc
  .record({
    values: fc.array(fc.string({ maxLength: 20 }), { minLength: 1, maxLength: 3 }),
    transactional: fc.boolean(),
    at: fc.nat(90),
    byte: fc.nat(255),
    sealed: fc.boolean()
  })
  .map(({ values, transactional, at, byte, sealed }) => {
    const producer = transactional ? { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional } : {}
    const batch = batchOf(values, { baseOffset: 1, leaderEpoch: 0, ...producer })
    if (at < batch.length) batch[at] = byte
    if (sealed && hasWholeBatch(batch, 0)) batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
    return batch
  })

const push = fc.record(
  {
    handle: small,
    session: fc.integer({ min: 1, max: 2 }),
    leaderEpoch: fc.constantFrom(0, 0, 0, -1, 1),
    highWatermark: position,
    logStartOffset: position,
    records,
    part: fc.record({ position: uint32, size: uint32 }),
    divergence: fc.record({ epoch: int32, endOffset: position }),
    resetTo: position,
    errorCode: int32
  },
  { requiredKeys: ['handle', 'session', 'leaderEpoch', 'highWatermark', 'logStartOffset'] }
)

test('a leader keeps serving its other followers no matter what one follower sends', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(fromFollower, { minLength: 1, maxLength: 4 }), async (messages) => {
      const cluster = await SimCluster.start({ partitions: 2 })
      cluster.append(1, ['a'])
      await cluster.settle()
      const { leader } = cluster.link(3, 1)
      for (const message of messages) {
        leader.inbox.push(message)
        await cluster.settle()
      }
      const next = cluster.append(1, ['b'], { acks: 1 })
      await cluster.advance(3000)
      expect(next.outcome?.errorCode).toBe(ErrorCode.NONE)
      expect(await valuesOf(cluster.log(2))).toEqual(['0:a', '1:b'])
    }),
    { numRuns: 50 }
  )
}, 60_000)

test('a follower keeps replicating its other partitions no matter what the leader sends for one partition', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(push, { minLength: 1, maxLength: 4 }), async (pushes) => {
      const cluster = await SimCluster.start({ partitions: 2, replicas: [1, 2] })
      cluster.append(1, ['a'])
      cluster.append(1, ['b'], { partition: 1 })
      await cluster.settle()
      // Handles start at 1, so partition 1 has the second handle.
      for (const each of pushes) {
        // The leader closes the stream if a follower acknowledges records that the leader never had. The follower then
        // opens a new stream.
        while (cluster.liveLinks().length === 0) await cluster.advance(100)
        cluster.link(2, 1).follower.inbox.push({
          push: [{ ...each, handle: 1 } as Push],
          heartbeat: false,
          roundTripMicros: 0,
          sentMicros: 0,
          isCutOff: false
        })
        await cluster.settle()
      }
      const next = cluster.append(1, ['c'], { partition: 1 })
      await cluster.advance(3000)
      expect(next.outcome?.errorCode).toBe(ErrorCode.NONE)
      expect(await valuesOf(cluster.log(2, 1))).toEqual(['0:b', '1:c'])
    }),
    { numRuns: 150 }
  )
}, 60_000)
