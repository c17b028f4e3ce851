import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { FindCoordinatorApi, type FindCoordinatorResponse } from '@gregor/protocol/messages/find-coordinator'
import { MetadataApi, type MetadataResponse } from '@gregor/protocol/messages/metadata'
import { UnreachableBrokers } from '../../src/metadata/unreachable-brokers.ts'
import { Harness } from '../support/harness.ts'

const ZERO = 'AAAAAAAAAAAAAAAAAAAAAA'
const later = (): Promise<void> => new Promise(setImmediate)
const never = new Promise<boolean>(() => {})

/** Broker 2 leads topic t and coordinates all groups. Broker 3 leads topic u. */
function cluster(): Harness {
  const harness = new Harness()
  harness.cluster.addTopic({ name: 't', leaders: [2] })
  harness.cluster.addTopic({ name: 'u', leaders: [3] })
  harness.cluster.addTopic({ name: '__consumer_offsets', leaders: [2] })
  return harness
}

const ask = (harness: Harness, name: string): Promise<MetadataResponse> =>
  harness.call(MetadataApi, 13, { topics: [{ name, topicId: ZERO }] })
const askGroup = (harness: Harness): Promise<FindCoordinatorResponse> =>
  harness.call(FindCoordinatorApi, 6, { coordinatorKeys: ['g'] })
const leader = ({ topics }: MetadataResponse): [number, number] => {
  const { errorCode, leaderId } = topics[0]!.partitions[0]!
  return [errorCode, leaderId]
}

describe('a leader that this broker can no longer reach', () => {
  test('is not reported to clients; instead, the response is delayed until the controller elects a new leader', async () => {
    const harness = cluster()
    harness.unreachableBrokers.connectionLost(BrokerId(2), never)
    const requested = Promise.all([ask(harness, 't'), askGroup(harness)])
    await later()
    harness.cluster.fence(2, 3)
    const [metadata, { coordinators }] = await requested
    expect(leader(metadata)).toEqual([0, 3])
    expect(coordinators[0]).toMatchObject({ errorCode: 0, nodeId: 3 })
    expect(harness.time.timerCount).toBe(0)
  })

  test('is reported as the leader again once the controller confirms that it is alive', async () => {
    const harness = cluster()
    harness.unreachableBrokers.connectionLost(
      BrokerId(2),
      later().then(() => true)
    )
    expect(leader(await ask(harness, 't'))).toEqual([0, 2])
    expect(harness.unreachableBrokers.any).toBe(false)
  })

  test('is reported as unavailable if the controller does not confirm or replace it in time, so that clients retry', async () => {
    const harness = cluster()
    harness.unreachableBrokers.connectionLost(BrokerId(2), Promise.resolve(false))
    const requested = Promise.all([ask(harness, 't'), askGroup(harness)])
    await later()
    harness.time.advance(600)
    const [metadata, { coordinators }] = await requested
    expect(leader(metadata)).toEqual([ErrorCode.LEADER_NOT_AVAILABLE, -1])
    expect(coordinators[0]).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, nodeId: -1 })
  })

  test('is not returned as the leader, even if the client notices the failure before this broker does', async () => {
    const harness = cluster()
    const unreachableBrokers = new UnreachableBrokers({ ...harness.ports, self: BrokerId(1), noticeMs: 10 })
    const settled = unreachableBrokers.awaitDecision(new Set([BrokerId(2)]))
    unreachableBrokers.connectionLost(BrokerId(2), never)
    let done = false
    void settled.then(() => (done = true))
    harness.time.advance(10)
    await later()
    expect(done).toBe(false)
    harness.time.advance(600)
    await settled
  })

  test('does not delay responses about other leaders', async () => {
    const harness = cluster()
    harness.unreachableBrokers.connectionLost(BrokerId(2), never)
    expect(leader(await ask(harness, 'u'))).toEqual([0, 3])
  })

  test('is considered reachable again if the controller neither confirms nor replaces it within two seconds', async () => {
    const harness = cluster()
    harness.unreachableBrokers.connectionLost(BrokerId(2), never)
    harness.time.advance(2_000)
    expect(leader(await ask(harness, 't'))).toEqual([0, 2])
    harness.unreachableBrokers.connectionLost(BrokerId(2), never)
    expect(harness.unreachableBrokers.has(BrokerId(2))).toBe(true)
  })

  test('is treated as a new process when it registers again', async () => {
    const harness = cluster()
    harness.unreachableBrokers.connectionLost(BrokerId(2), never)
    harness.cluster.addBroker({ id: 2 })
    expect(leader(await ask(harness, 't'))).toEqual([0, 2])
  })
})

describe('a fenced broker', () => {
  const named = async (harness: Harness): Promise<number[]> =>
    (await ask(harness, 't')).brokers.map(({ nodeId }) => nodeId)

  test('stays listed for ten seconds, so that librdkafka does not drop partitions during the leader change', async () => {
    const harness = cluster()
    harness.cluster.fence(2, 3)
    expect(await named(harness)).toEqual([1, 2, 3])
    harness.time.advance(10_000)
    expect(await named(harness)).toEqual([1, 3])
    harness.cluster.addBroker({ id: 2 })
    expect(await named(harness)).toEqual([1, 2, 3])
  })

  test.each([
    ['4.3.1', [1, 2, 3]],
    ['4.4.0', [1, 3]],
    ['5.0.0', [1, 3]]
  ])(
    'is hidden from a Java client, because its share consumer would otherwise keep fetching from the broker: %s',
    async (version, brokers) => {
      const harness = cluster()
      await harness.call(ApiVersionsApi, 3, { clientSoftwareName: 'apache-kafka-java', clientSoftwareVersion: version })
      harness.cluster.fence(2, 3)
      expect(await named(harness)).toEqual(brokers)
    }
  )

  test('is not listed if it was already fenced when this broker learned of it', async () => {
    const harness = new Harness({ brokers: [{ id: 1 }, { id: 2, fenced: true }, { id: 3 }] })
    expect(await named(harness)).toEqual([1, 3])
  })
})
