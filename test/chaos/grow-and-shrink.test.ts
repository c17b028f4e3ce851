// Grows a cluster from three brokers to five under load, and then removes two of the original brokers. Brokers are
// killed between the steps.
import { afterAll, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { type Api, ErrorCode } from '@gregor/protocol'
import { AddRaftVoterApi } from '@gregor/protocol/messages/add-raft-voter'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { directoryId, killBroker, startTestCluster, stopBroker, type TestCluster } from '../support/brokers/cluster.ts'
import { down, HealthWatch } from '../support/brokers/health-watch.ts'
import { checkHistory } from '../support/clients/history.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { type Load, startLoad } from '../support/clients/load.ts'
import { rawClient } from '../support/clients/raw-client.ts'
import { until } from '../support/until.ts'

const topic = 'moving'
const partitions = 6
/**
 * The default value of `broker.session.timeout.ms`. If a failover had to wait for the session to expire, writes would
 * pause for this long.
 */
const SESSION_TIMEOUT_MS = 9000
/** Retries use a fixed delay. Exponential backoff could make the client wait twice as long as the failover. */
const steadyRetries = { retries: 800, initialRetryTime: 25, maxRetryTime: 25 }

let cluster: TestCluster
let load: Load | undefined
afterAll(async () => {
  await load?.stop()
  await cluster?.dispose()
}, 90_000)

async function startThreeOfFive(): Promise<void> {
  cluster = await startTestCluster({ brokers: 5, later: [4, 5] })
  const configEntries = [{ name: 'min.insync.replicas', value: '2' }]
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.createTopics({ topics: [{ topic, numPartitions: partitions, replicationFactor: 3, configEntries }] })
  )
}

/** Sends the request to broker 3, which is never stopped. */
async function ask<Request, Input, Response, ResponseInput>(
  api: Api<Request, Input, Response, ResponseInput>,
  version: number,
  message: Input
): Promise<Response> {
  const client = await rawClient(cluster.layout.brokers[2]!.kafkaPort)
  try {
    return await client.request(api, version, message)
  } finally {
    client.close()
  }
}

async function partitionsNow() {
  const { topics } = await ask(MetadataApi, 12, { topics: [{ topicId: ZERO_TOPIC_ID, name: topic }] })
  return topics[0]!.partitions
}

/** Returns the replica list of each partition. */
const replicas = async (): Promise<number[][]> => (await partitionsNow()).map(({ replicaNodes }) => [...replicaNodes])

const hasNone = (id: number) => async (): Promise<boolean> =>
  (await replicas()).every((brokers) => !brokers.includes(id))

async function drain(id: number): Promise<void> {
  const configs = [{ name: 'gregor.drain', configOperation: 0, value: 'true' }]
  const resources = [{ resourceType: ConfigResourceType.broker, resourceName: String(id), configs }]
  const { responses } = await ask(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
  expect(responses).toMatchObject([{ errorCode: ErrorCode.NONE }])
}

/**
 * This must complete before the next broker is killed. With two brokers down, the cluster would lose its quorum and
 * fall below min.insync.replicas.
 */
async function restartAndAwaitSync(id: number): Promise<void> {
  await cluster.start(id)
  await cluster.ready(60_000)
  const isInSync = async () => (await partitionsNow()).every(({ isrNodes }) => isrNodes.length >= 3)
  await until('each partition has three replicas in sync', isInSync, 60_000)
}

/** Adds one voter and removes another. */
async function replaceVoter(leaving: number, coming: number): Promise<void> {
  const { brokers, host } = cluster.layout
  const [old, next] = [brokers[leaving - 1]!, brokers[coming - 1]!]
  const listeners = [{ name: 'CONTROLLER', host, port: next.rpcPort }]
  const added = { voterId: coming, voterDirectoryId: await directoryId(next), listeners }
  expect(await ask(AddRaftVoterApi, 1, { clusterId: null, timeoutMs: 10_000, ...added })).toMatchObject(good)
  const removed = { voterId: leaving, voterDirectoryId: await directoryId(old) }
  expect(await ask(RemoveRaftVoterApi, 0, { clusterId: null, ...removed })).toMatchObject(good)
}

const good = { errorCode: ErrorCode.NONE, errorMessage: null }

test('replacing two of three brokers under load loses no data and never waits for a session timeout', async () => {
  await startThreeOfFive()
  const health = new HealthWatch(cluster)
  load = startLoad(kafkaClient(cluster.bootstrap, steadyRetries), cluster.layout, topic)
  const flows = async (): Promise<void> => {
    const before = load!.acknowledged.size
    await until('the load flows', () => load!.acknowledged.size > before + 300, 60_000)
  }
  await health.expectSilentDuring(flows)
  await Promise.all([4, 5].map((id) => cluster.start(id)))
  await cluster.ready(60_000)

  await drain(1)
  await killBroker(cluster, 2)
  await health.expectNamed(down(2))
  await flows()
  await restartAndAwaitSync(2)
  await until('broker 1 has no replicas', hasNone(1), 60_000)
  await replaceVoter(1, 4)

  await drain(2)
  await killBroker(cluster, 4)
  await health.expectNamed(down(4))
  await flows()
  await restartAndAwaitSync(4)
  await until('broker 2 has no replicas', hasNone(2), 60_000)
  await replaceVoter(2, 5)

  for (const id of [1, 2]) {
    await stopBroker(cluster, id)
    await until(`broker ${id} can be forgotten`, async () => {
      const { errorCode } = await ask(UnregisterBrokerApi, 0, { brokerId: id })
      return errorCode === ErrorCode.NONE
    })
  }
  await health.untilSilent()
  await flows()
  await load.stop()
  expect((await replicas()).map((brokers) => brokers.toSorted((a, b) => a - b))).toEqual(
    Array.from({ length: partitions }, () => [3, 4, 5])
  )
  expect(load.failures).toEqual([])
  await checkHistory(cluster.layout, topic, load)
  expect(load.pauseMs).toBeLessThan(SESSION_TIMEOUT_MS)
}, 300_000)
