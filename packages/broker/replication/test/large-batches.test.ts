import { describe, expect, test } from '@jest/globals'
import { CompressionCodec, ErrorCode } from '@gregor/protocol'
import fc from 'fast-check'
import { SimCluster, valuesOf } from './support/sim-cluster.ts'

/** The limits are divided by 1000, so that tests with hundreds of large batches run quickly. */
const config = {
  messageBytesMax: 1000,
  'replica.fetch.max.bytes': 1000,
  'replica.fetch.response.max.bytes': 16_000
}

async function bytesOf(cluster: SimCluster, broker: number, partition = 0): Promise<string> {
  const log = cluster.log(broker, partition)
  const upTo = log.logEndOffset
  const pieces: Buffer[] = []
  for (let next = log.logStartOffset; next < upTo;) {
    const read = await log.read(next, { maxBytes: 1, upTo, minOneBatch: true })
    pieces.push(read.records)
    next = read.nextOffset
  }
  return Buffer.concat(pieces).toString('hex')
}

describe('a record batch that is too large for one replication message', () => {
  test('arrives in parts and does not block other partitions', async () => {
    const cluster = await SimCluster.start({ partitions: 2, replicas: [1, 2], config })
    const large = cluster.append(1, ['v'.repeat(100_000)])
    await cluster.pump()
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    const { inbox } = cluster.link(2, 1).follower
    expect(inbox.length).toBeGreaterThan(100)
    for (const { push } of inbox) expect(push[0]?.records?.length ?? 0).toBeLessThanOrEqual(config.messageBytesMax)
    await cluster.settle()
    expect(large.outcome?.errorCode).toBe(ErrorCode.NONE)
    expect(await valuesOf(cluster.log(2))).toEqual([`0:${'v'.repeat(100_000)}`])
  })

  test.each([
    { what: 'is in flight', isAllSent: false },
    { what: 'is not acknowledged yet', isAllSent: true }
  ])('does not delay a small batch for another partition while the large batch $what', async ({ isAllSent }) => {
    const cluster = await SimCluster.start({ partitions: 2, replicas: [1, 2], config })
    const send = (): void => {
      while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    }
    cluster.append(1, ['v'.repeat(100_000)])
    await cluster.pump()
    if (isAllSent) send()
    const { inbox } = cluster.link(2, 1).follower
    const before = inbox.length
    cluster.append(1, ['small'], { partition: 1 })
    await cluster.pump()
    send()
    const place = inbox.findIndex(({ push }) => push.some(({ records }) => records?.includes('small') === true))
    expect(place).toBeGreaterThanOrEqual(before)
    expect(place - before).toBeLessThan(5)
  })

  test('its transfer resumes where it left off after the connection was temporarily blocked', async () => {
    const cluster = await SimCluster.start({ replicas: [1, 2], config })
    const { leader, follower } = cluster.link(2, 1)
    leader.setWritable(false)
    const large = cluster.append(1, ['v'.repeat(10_000)])
    await cluster.settle()
    expect(follower.inbox).toHaveLength(0)
    expect(large.outcome).toBeUndefined()
    leader.setWritable(true)
    await cluster.settle()
    expect(large.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('is resent if one of its parts was lost', async () => {
    const cluster = await SimCluster.start({ replicas: [1, 2], config })
    cluster.append(1, ['v'.repeat(10_000)])
    await cluster.pump()
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    cluster.link(2, 1).follower.inbox.splice(3, 1)
    await cluster.settle()
    expect(cluster.log(2).logEndOffset).toBe(0)
    await cluster.advance(1100)
    expect(await bytesOf(cluster, 2)).toBe(await bytesOf(cluster, 1))
  })
})

/** Either a client request or an event on the follower. */
const step = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      partition: fc.nat(3),
      // Small and large values are equally likely.
      valueBytes: fc.oneof(fc.nat(100), fc.nat(3000), fc.nat(200_000)),
      records: fc.integer({ min: 1, max: 3 }),
      compression: fc.constantFrom(CompressionCodec.NONE, CompressionCodec.GZIP),
      acks: fc.constantFrom(-1 as const, 0 as const, 1 as const)
    })
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('settle' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('away' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('back' as const) }) }
)

test("the followers' logs match the leader's log for batches of any size and shape", async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 30 }), async (steps) => {
      const cluster = await SimCluster.start({ partitions: 4, replicas: [1, 2, 3], config })
      let away = false
      for (const each of steps) {
        if (each.kind === 'settle') await cluster.settle()
        else if (each.kind === 'away' && !away) {
          away = true
          await cluster.kill(3)
        } else if (each.kind === 'back' && away) {
          away = false
          await cluster.boot(3)
        } else if (each.kind === 'append') {
          const { partition, acks, compression, records, valueBytes } = each
          const values = Array.from({ length: records }, (_, index) => String(index).padEnd(valueBytes, 'abcdefg'))
          cluster.append(1, values, { partition, acks, batch: { compression } })
        }
      }
      if (away) await cluster.boot(3)
      await cluster.advance(3000)
      for (let partition = 0; partition < 4; partition++) {
        const leading = await bytesOf(cluster, 1, partition)
        for (const follower of [2, 3]) expect(await bytesOf(cluster, follower, partition)).toBe(leading)
      }
    }),
    { numRuns: 40 }
  )
}, 60_000)
