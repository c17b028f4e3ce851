// Runs the simulator's queue workers against real brokers and checks rules Q1 to Q10. The test kills leaders and
// coordinators with SIGKILL.
import { CompressionCodec } from '@gregor/protocol'
import {
  createQueuesWorkload,
  type QueueSettings,
  queueShape,
  type QueueStep,
  queueTopics,
  SeededRandom
} from '@gregor/simulator'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { down, HealthWatch } from '../support/brokers/health-watch.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { securedByRequest } from '../support/brokers/secured-cluster.ts'
import { socketWorld } from '../support/socket-world.ts'
import { until } from '../support/until.ts'

const settings: QueueSettings = {
  partitions: 3,
  deadLetterPartitions: 2,
  groups: [
    {
      groupId: 'workers',
      offsetReset: 'earliest',
      readCommitted: true,
      lockMs: 1000,
      deliveryLimit: 3,
      orderedByKey: true,
      backoff: { mode: 'exponential', firstMs: 50, maxMs: 300 },
      timeHeaders: true,
      deadLetters: 'copies',
      resetAfterMs: undefined
    }
  ],
  workersPerGroup: 4,
  intervalMs: 50,
  keys: 20,
  compression: CompressionCodec.LZ4,
  transactions: true,
  deletions: false
}

/** Each of these topics has only one partition, so that partition's leader is the only coordinator. */
const coordinatorTopics = { group: '__consumer_offsets', share: '__share_group_state' }

/**
 * The points in a worker's cycle at which the test kills a broker. If `leaderOf` is set, the test kills that topic's
 * leader. Otherwise, it kills the broker that the worker's request is sent to.
 */
const kills: readonly { readonly step: QueueStep; readonly leaderOf?: string }[] = [
  { step: 'delivered' },
  { step: 'acknowledge', leaderOf: coordinatorTopics.share },
  { step: 'join', leaderOf: coordinatorTopics.group },
  { step: 'confirmed' },
  { step: 'confirmed', leaderOf: coordinatorTopics.share },
  { step: 'reject' }
]

const waitMs = 60_000
let cluster: TestCluster
let kafka: Kafka

beforeAll(async () => {
  cluster = await startTestCluster({
    secured: securedByRequest,
    settings: {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
      'share.coordinator.state.topic.num.partitions': '1',
      'group.share.min.record.lock.duration.ms': '1000',
      'group.share.min.session.timeout.ms': '3000',
      'group.share.session.timeout.ms': '3000',
      'group.share.min.heartbeat.interval.ms': '300',
      'group.share.heartbeat.interval.ms': '300'
    }
  })
  kafka = kafkaClient(cluster.bootstrap)
  const topics = queueShape(settings).topics.map(
    ({ name, partitions, replicationFactor, minInsyncReplicas, configs }) => {
      const all = { ...configs, 'min.insync.replicas': String(minInsyncReplicas) }
      const configEntries = Object.entries(all).map(([key, value]) => ({ name: key, value }))
      return { topic: name, numPartitions: partitions, replicationFactor, configEntries }
    }
  )
  await withAdmin(kafka, (admin) => admin.createTopics({ topics }))
}, 90_000)
afterAll(() => cluster?.dispose(), 90_000)

test('when messages are ordered by key, every message is accepted or dead-lettered, even if workers, leaders and both coordinators are killed', async () => {
  const complaints: string[] = []
  const world = socketWorld({
    layout: cluster.layout,
    random: new SeededRandom(1),
    complain: (text) => complaints.push(text)
  })
  let onStep: ((step: QueueStep, nodeId: number) => void) | undefined
  const workload = createQueuesWorkload(() => world, settings, {
    // All processes use this host's clock, which has millisecond resolution and may be adjusted slightly.
    clockRangeOf: () => ({ leastMs: -50, mostMs: 50 }),
    onStep: (step, nodeId) => onStep?.(step, nodeId)
  })
  const eventually = <Value>(what: string, condition: () => Promise<Value> | Value) =>
    until(what, () => (expect(complaints).toEqual([]), condition()), waitMs)
  const workGoesOn = async (): Promise<void> => {
    const before = workload.counts()['jobsAccepted']!
    await eventually('messages are accepted', () => workload.counts()['jobsAccepted']! > before + 30)
  }

  // Messages arrive faster than the failing workers finish them, so the queue really falls behind.
  const health = new HealthWatch(cluster, { hasConsole: !securedByRequest, expected: ['group-behind'] })
  await workload.prepare()
  workload.start()
  try {
    await workGoesOn()
    // The workload also kills workers and rejects messages. A queue is designed to handle both, so the health engine
    // must not report either.
    await health.expectSilentDuring(workGoesOn)
    for (const { step, leaderOf } of kills) {
      await workGoesOn()
      const leader = leaderOf === undefined ? undefined : (await partitionsOf([leaderOf]))[0]!.leader
      let killed: Promise<number> | undefined
      onStep = (taken, askedId) => {
        const id = leader ?? askedId
        if (taken === step) killed ??= killBroker(cluster, id).then(() => id)
      }
      const victim = await eventually(`a worker takes the step ${step}`, () => killed)
      // Check the health report for only one kill. All kills are the same kind of fault, and longer outages would only
      // increase the backlog.
      if (step === 'delivered') await health.expectNamed(down(victim))
      await cluster.start(victim)
      await eventually('all replicas are in sync', allInSync)
    }
    await health.untilSilent()
    await workGoesOn()
  } finally {
    workload.stop()
  }
  await eventually('the clients have ended', () => workload.idle)
  await workload.check()

  expect(complaints).toEqual([])
  const counts = workload.counts()
  expect(counts['deadLetters']).toBeGreaterThan(0)
  expect(counts['workerDeaths']! + counts['workerHangUps']!).toBeGreaterThan(0)
})

async function partitionsOf(topics: string[]) {
  const metadata = await withAdmin(kafka, (admin) => admin.fetchTopicMetadata({ topics }))
  return metadata.topics.flatMap(({ partitions }) => partitions)
}

function allInSync(): Promise<boolean> {
  return partitionsOf([...Object.values(queueTopics), ...Object.values(coordinatorTopics)]).then(
    (partitions) => partitions.every(({ isr }) => isr.length === 3),
    () => false
  )
}
