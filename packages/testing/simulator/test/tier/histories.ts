import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { bucketSettings } from '../../src/world/sim-bucket.ts'
import { Stage } from '../support/stage.ts'
import { fetch, hour, offsetsIn, recordsIn } from './tiered-stage.ts'

export const named = (label: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${label}${at}`)

export const leaderOf = ({ cluster }: Stage, topic = 't'): number =>
  cluster.active?.controller.image.topicByName(topic)?.partitions[0]!.leader ?? -1

/** Writes a record to `t` for each key, retrying while there is no leader. Each record fills a segment. */
export async function write(stage: Stage, keys: readonly string[], ageMs = 2 * hour): Promise<void> {
  for (const key of keys) {
    for (let attempt = 1; ; attempt++) {
      await stage.until(() => leaderOf(stage) > 0)
      const errorCode = await stage.produce('t', { ageMs, bytes: 600, key, node: leaderOf(stage) })
      if (errorCode === ErrorCode.NONE) break
      if (attempt === 50) throw new Error(`the record ${key} was refused with ${errorCode}`)
      await stage.pass(200)
    }
  }
}

/** Waits until the records of `t` exist only in the bucket. */
export async function uploaded(stage: Stage): Promise<void> {
  const log = stage.log('t', leaderOf(stage))
  await stage.configure('t', { 'local.retention.ms': '1' }, ConfigResourceType.topic)
  await stage.until(() => log.localStartOffset === log.logEndOffset)
}

export async function keysIn(stage: Stage): Promise<string[]> {
  await stage.pass(1000)
  const { logStartOffset, logEndOffset } = stage.log('t', leaderOf(stage))
  const keys: string[] = []
  for (let offset: number = logStartOffset, fetches = 0; offset < logEndOffset; fetches++) {
    const [data] = await fetch(stage, { t: offset }, { node: leaderOf(stage) })
    const isRetriable = data!.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
    if ((data!.errorCode !== ErrorCode.NONE && !isRetriable) || fetches > 100)
      throw new Error(`${data!.errorCode} at offset ${offset}`)
    keys.push(...recordsIn(data!).map(({ key }) => String(key)))
    offset = (offsetsIn(data).at(-1) ?? offset - 1) + 1
  }
  return keys
}

export async function stopAll(stage: Stage): Promise<void> {
  for (const node of stage.cluster.nodes) node.stop()
  await stage.until(() => stage.cluster.nodes.every(({ up }) => !up))
  await stage.pass(200)
}

export async function startAll(stage: Stage): Promise<void> {
  for (const node of stage.cluster.nodes) node.boot()
  await stage.until(() => stage.cluster.isSettled())
}

export async function settled<Value>(stage: Stage, work: Promise<Value>): Promise<Value> {
  let isOver = false
  const end = (): boolean => (isOver = true)
  work.then(end, end)
  await stage.until(() => isOver)
  return work
}

export const restoreAll = { from: 'simulated', topics: [], force: true, dryRun: false, acceptLoss: false }

/** Starts a new cluster with a copy of the bucket, as if the original cluster had been lost. */
export const startElsewhere = ({ cluster }: Stage): Promise<Stage> =>
  Stage.start({ ...bucketSettings, 'remote.log.manager.task.interval.ms': 200 }, 1, {
    seed: cluster.seed + 1,
    objects: cluster.bucket.objects
  })

export async function restoreElsewhere(stage: Stage): Promise<Stage> {
  const next = await startElsewhere(stage)
  await settled(next, next.node().tier!.recovery.restore(restoreAll))
  return next
}

/**
 * Converts the bucket to the older format, which has no stamps in its object keys and no notes on history or tails. Returns
 * the object keys.
 */
export function asEarlierVersion({ cluster: { bucket } }: Stage): string[] {
  for (const [key, bytes] of Array.from(bucket.objects)) {
    bucket.objects.delete(key)
    if (!/\/(history-|tails\/)/.test(key)) bucket.objects.set(key.replace(/(-[\da-f]{16})[\da-f]{17,}$/, '$1'), bytes)
  }
  return [...bucket.objects.keys()].sort()
}
