import { ZERO_TOPIC_ID } from '@gregor/base'
import { isInternalTopic } from '@gregor/metadata'
import { buildRecordBatch } from '@gregor/protocol'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { Violation } from '../types.ts'
import { Client } from '../workloads/client/client.ts'
import { SeededRandom } from '../world/random.ts'
import type { SimCluster } from '../world/sim-cluster.ts'

/** If the bucket is healthy, a request can still take effect up to this long after the sending process has exited. */
const LATE_CALLS_MS = 200
const LIMIT_MS = 60_000

/** Returns how many times a run restores its backup. A separate random generator keeps other runs unaffected. */
export function drawRestores(seed: number, hasBucket: boolean): number {
  const random = new SeededRandom(seed ^ 0xbac0)
  return random.chance(hasBucket ? 0.3 : 0.03) ? random.pick([1, 1, 2])! : 0
}

/**
 * Backs up all nodes, lets the cluster write more records, and then restores the backup. The restore discards the new
 * records. Workloads and checkers never see the discarded history. To them, the period between the backup and the
 * restore looks like a full cluster outage. If a discarded record appears later, that is a violation. Objects that were
 * uploaded during that period stay in the bucket, and objects that were deleted are restored.
 */
export async function restoreBackup(cluster: SimCluster, restores: number): Promise<void> {
  const { nodes, network, bucket, watch } = cluster
  const random = new SeededRandom(cluster.seed ^ 0xbac1)
  const routes = cluster.hosts.slice(nodes.length).flatMap((client) => nodes.map(({ id }) => [client, id] as const))
  cluster.note('backup')
  for (const [client, node] of routes) network.cut(client, node)
  await stopAll(cluster, random)
  const backups = await Promise.all(nodes.map(({ storage }) => storage.backUp()))
  const objects = new Map(bucket.objects)
  const writer = new Client(cluster.clientWorld('discarded'), { name: 'discarded', topics: [] })
  watch.pause()
  for (let left = restores; left > 0; left--) {
    await bootAll(cluster)
    for (let rounds = 5 + random.int(20); rounds > 0; rounds--) {
      writeToAll(cluster, writer)
      await cluster.run(100)
    }
    await stopAll(cluster, random)
    cluster.note('restore')
    for (const restore of backups) restore()
    for (const [key, bytes] of objects) if (!bucket.objects.has(key)) bucket.objects.set(key, bytes)
  }
  watch.resume(new Set([...bucket.objects.keys()].filter((key) => !objects.has(key))))
  for (const [client, node] of routes) network.heal(client, node)
  await bootAll(cluster)
}

async function stopAll(cluster: SimCluster, random: SeededRandom): Promise<void> {
  const isClean = random.chance(0.5)
  for (const node of cluster.nodes) {
    if (isClean) node.stop()
    else node.kill()
  }
  await until(cluster, () => cluster.nodes.every(({ up }) => !up), 'stop')
  await cluster.run(LATE_CALLS_MS)
}

async function bootAll(cluster: SimCluster): Promise<void> {
  for (const node of cluster.nodes) node.boot()
  await until(cluster, () => cluster.allServe, 'start')
}

async function until(cluster: SimCluster, done: () => boolean, what: string): Promise<void> {
  if (await cluster.run(LIMIT_MS, done)) return
  throw cluster.watch.failure ?? new Violation('L1', `the cluster does not ${what} for its backup or restore`)
}

/** Sends one record to each partition, without waiting for the responses. */
function writeToAll(cluster: SimCluster, writer: Client): void {
  for (const { name, partitions } of cluster.active?.controller.image.topics.values() ?? []) {
    for (const { partition: index, leader } of isInternalTopic(name) ? [] : partitions) {
      if (leader < 0) continue
      const value = Buffer.alloc(200, 'discarded ')
      const records = buildRecordBatch({
        records: [{ timestamp: Math.floor(cluster.clock.wallMs()), key: value, value }]
      })
      const topicData = [{ name, topicId: ZERO_TOPIC_ID, partitionData: [{ index, records }] }]
      const message = { acks: -1, timeoutMs: 1000, topicData }
      writer.request(leader, { api: ProduceApi, version: 12, message, timeoutMs: 2000 }, () => {})
    }
  }
}
