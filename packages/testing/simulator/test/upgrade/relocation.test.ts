// Tests the repair of a cluster in which the brokers and the internal topics disagree about where keys belong. The
// brokers look up keys by masked hash, but the internal topics were written with Kafka's partitioning.
// test/interop/placement.test.ts tests the same repair with real Kafka and Gregor 0.2.0. That test uses one node
// and no faults.
import { LeaderEpoch, type Random } from '@gregor/base'
import { partitionFor } from '@gregor/coordinator'
import { coordinatorVersion, finalizedLevel, internalTopics } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import type { RunningNode } from '@gregor/server/node'
import { afterEach, expect, jest, test } from '@jest/globals'
import { CoordinatorClient } from '../../../../../test/support/clients/coordinator-client.ts'
import { MigratedWorkload } from '../../../../../test/support/clients/migrated-workload.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { Stage } from '../support/stage.ts'

/**
 * All simulated nodes run the current version. To make a node behave like another version, the test gives it different
 * feature definitions.
 */
const versions = {
  current: { ...coordinatorVersion },
  // This version assigns keys to partitions in the same way as Kafka. It writes no feature level to the metadata.
  kafka: { ...coordinatorVersion, firstLevel: 1 }
}
afterEach(() => {
  Object.assign(coordinatorVersion, versions.current)
  jest.restoreAllMocks()
})

const SEEDS = Number(process.env['RELOCATION_SEEDS'] ?? 1)
/**
 * With 6 partitions, four swap their keys with another partition when the hash changes, and two keep their keys. Most
 * partitions also swap keys when there are 50.
 */
const settings = {
  'offsets.topic.num.partitions': 6,
  'transaction.state.log.num.partitions': 6,
  'share.coordinator.state.topic.num.partitions': 6
}

async function start(seed: number): Promise<{ stage: Stage; client: CoordinatorClient }> {
  Object.assign(coordinatorVersion, versions.kafka)
  const stage = await Stage.start(settings, 3, { seed })
  const client = new CoordinatorClient(
    {
      brokers: [1, 2, 3],
      send: (node, api, version, message) => stage.ask(api, message, { node, version }),
      pause: (ms) => stage.pass(ms)
    },
    'events'
  )
  return { stage, client }
}

/** Restarts the nodes so that they behave like 0.2.0, which uses masked hashes and does not relocate state. */
async function restartWithoutRelocation(stage: Stage): Promise<void> {
  for (const method of ['begin', 'isOffered'] as const)
    jest.spyOn(relocationPrototype(stage), method).mockReturnValue(false)
  await restartAs(stage, 'current')
}

async function restartAs(stage: Stage, version: keyof typeof versions): Promise<void> {
  for (const node of stage.cluster.nodes) node.kill()
  Object.assign(coordinatorVersion, versions[version])
  for (const node of stage.cluster.nodes) node.boot()
  await stage.until(() => stage.cluster.allServe)
}

/**
 * Raises the leader epochs of broker 1's partitions far above those of other partitions. This also raises the
 * coordinator epoch in the markers.
 */
async function raiseEpochs(stage: Stage): Promise<void> {
  const { image, client } = stage.node(1).controller
  const changes = image
    .topicByName(internalTopics.transactionState)!
    .partitions.filter(({ leader }) => leader === 1)
    .map((partition) => ({
      ...partition,
      isr: partition.isr.map((brokerId) => ({ brokerId, brokerEpoch: image.brokers.get(brokerId)!.epoch })),
      leaderEpochMin: LeaderEpoch(100)
    }))
  let outcomes: unknown
  void client.alterPartition(changes).then((given) => (outcomes = given))
  await stage.until(() => outcomes !== undefined)
  expect(outcomes).toMatchObject(changes.map(() => ({ errorCode: ErrorCode.NONE, leader: 1, leaderEpoch: 100 })))
}

type Relocation = RunningNode['groups']['relocation']
const relocationPrototype = (stage: Stage) => Object.getPrototypeOf(stage.node().groups.relocation) as Relocation

/**
 * Each crash happens right after a request that releases state. At that point, some state has been copied but not yet
 * deleted.
 */
async function upgradeWithCrashes(stage: Stage, random: Random): Promise<void> {
  const prototype = relocationPrototype(stage)
  const { nodes } = stage.cluster
  for (const node of nodes) node.kill()
  jest.restoreAllMocks()
  const { mock } = jest.spyOn(prototype, 'serve')
  const releaseCount = (): number => mock.calls.filter(([{ releases }]) => releases.length > 0).length
  Object.assign(coordinatorVersion, versions.current)
  for (let crash = 0; crash < 2; crash++) {
    for (const node of nodes) node.boot()
    const before = releaseCount()
    await stage.until(() => releaseCount() > before)
    await stage.pass(random.int(3))
    const victim = random.int(4)
    for (const node of nodes) if (victim === 0 || node.id === victim) node.kill()
  }
  for (const node of nodes) node.boot()
  await stage.until(() => stage.cluster.allServe)
}

test.each(Array.from({ length: SEEDS }, (_, index) => index + 1))(
  'all state is recovered even if brokers crash during the repair (seed %i)',
  async (seed) => {
    const { stage, client } = await start(seed)
    await stage.ask(FindCoordinatorApi, { keyType: 1, coordinatorKeys: ['creates the topic'] })
    await stage.until(() => stage.cluster.isSettled())
    await raiseEpochs(stage)
    const workload = new MigratedWorkload(client, 3)
    await workload.runInKafka()

    await restartWithoutRelocation(stage)
    expect(await workload.countLostGroups()).toBeGreaterThan(2)
    await workload.runBeforeUpgrade()

    await upgradeWithCrashes(stage, seededRandom(seed))
    await stage.pass(15_000)
    await workload.runAfterUpgrade()
    await workload.checkAll()
    await stage.pass(15_000)
    expect(await workload.hasNoDuplicates()).toBe(true)

    // The state is stored where the cluster's level expects it, so requests find it without the relocation.
    expect(finalizedLevel(stage.node().controller.image, coordinatorVersion)).toBe(0)
    await restartWithoutRelocation(stage)
    await workload.checkAll()
  },
  120_000
)

test("after the repair, a dead producer's transaction times out and its offsets are discarded", async () => {
  const { stage, client } = await start(1)
  await client.createTopic(2)
  // For each of these names, Kafka's hash and the masked hash give different partitions.
  const [id, group] = ['my-group', 'orders-consumer']
  for (const key of [id, group]) expect(partitionFor(key, 6, 'kafka')).not.toBe(partitionFor(key, 6, 'masked'))
  await client.commit(group, { 0: 3 })
  const producer = await client.startProducer(id, 20_000)
  await client.send(producer, 'never committed')
  await client.sendOffsets(producer, group, { 0: 5 })

  await restartAs(stage, 'current')
  await stage.pass(1000)
  expect(await client.offsetsOf(group)).toEqual({ 0: 3 })
  expect(await client.committedValues()).toEqual([])
  await expect(client.endTransaction(producer, 'commit')).rejects.toThrow(/FENCED|INVALID_PRODUCER_EPOCH/)
}, 60_000)

test('after a relocated transaction commits, its stale copy does not cause an abort', async () => {
  const { stage, client } = await start(1)
  await client.createTopic(2)
  const producer = await client.startProducer('my-group', 20_000)
  await client.send(producer, 'first')
  const prototype = relocationPrototype(stage)
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its object below.
  const { serve } = prototype
  const losingReleases = jest.spyOn(prototype, 'serve').mockImplementation(function (this: Relocation, request) {
    return serve
      .call(this, { ...request, releases: [] })
      .then((response) =>
        request.releases.length === 0 ? response : { ...response, errorCode: ErrorCode.REQUEST_TIMED_OUT }
      )
  })

  await restartAs(stage, 'current')
  await stage.pass(1000)
  await client.endTransaction(producer, 'commit')
  await stage.pass(40_000)
  expect(await client.listTransactionalIds()).toEqual(['my-group', 'my-group'])
  // An abort marker would have fenced the producer.
  await client.send(producer, 'second')
  await client.endTransaction(producer, 'commit')
  losingReleases.mockRestore()
  await stage.pass(15_000)
  expect(await client.listTransactionalIds()).toEqual(['my-group'])
  expect(await client.committedValues()).toEqual(['first', 'second'])
}, 60_000)
