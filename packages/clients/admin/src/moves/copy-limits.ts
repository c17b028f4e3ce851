import { type Cluster, type TopicPartition, unlessFailed } from '@gregor/client'
import { configsOfOne, type Resource, resourceText } from '../configs/resources.ts'

const CATCH_UP = 'replica.catchup.max.bytes.per.second'
const keys = {
  broker: [CATCH_UP, 'leader.replication.throttled.rate', 'follower.replication.throttled.rate'],
  topic: [
    'leader.replication.throttled.replicas',
    'follower.replication.throttled.replicas',
    'min.insync.replicas',
    'min.insync.racks'
  ]
}

/** A throttle that applies to a replica that is catching up. `key` is the config on `broker` that sets it. */
export interface CopyLimit {
  readonly key: string
  readonly broker: number
  readonly bytesPerSecond: number
}

/** The growth rates of a lagging replica's log and the leader's log, in bytes per second. */
export interface Growth {
  readonly copied: number
  readonly written: number
}

interface Source extends TopicPartition {
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly adding: readonly number[]
}

/**
 * A throttle lets a whole batch through and then pauses, so a short sample can show many times the rate that the
 * replica can sustain. Newly produced records do not count against the catch-up limit.
 */
export const sustainedRate = ({ copied, written }: Growth, limits: readonly CopyLimit[]): number =>
  Math.min(
    copied,
    ...limits.map(({ key, bytesPerSecond }) => bytesPerSecond + (key === CATCH_UP ? Math.max(0, written) : 0))
  )

/** Returns a function that finds a follower's throttles. It omits those that the user is not allowed to read. */
export function copyLimits(cluster: Cluster): (source: Source, follower: number) => Promise<CopyLimit[]> {
  const cache = new Map<string, ReturnType<typeof configsOfOne>>()
  const valueOf = async (resource: Resource & { readonly kind: keyof typeof keys }, key: string) => {
    const configs = cache.get(resourceText(resource)) ?? configsOfOne(cluster, resource, keys[resource.kind])
    cache.set(resourceText(resource), configs)
    return (await unlessFailed(configs))?.find(({ name }) => name === key)?.value ?? undefined
  }
  const limitOf = async (broker: number, key: string): Promise<CopyLimit[]> => {
    const bytesPerSecond = Number(await valueOf({ kind: 'broker', name: String(broker) }, key))
    // The default is the largest 64-bit integer, which means no limit.
    return Number.isSafeInteger(bytesPerSecond) ? [{ key, broker, bytesPerSecond }] : []
  }
  return async ({ topic, partition, leader, replicas, isr, adding }, follower) => {
    const ofTopic = (key: string) => valueOf({ kind: 'topic', name: topic }, key)
    const listedLimit = async (side: 'leader' | 'follower', broker: number): Promise<CopyLimit[]> => {
      const limit = await limitOf(broker, `${side}.replication.throttled.rate`)
      const list = limit.length === 0 ? undefined : await ofTopic(`${side}.replication.throttled.replicas`)
      return list?.split(',').some((entry) => ['*', `${partition}:${broker}`].includes(entry.trim())) === true
        ? limit
        : []
    }
    const acceptsWrites = async (): Promise<boolean> =>
      replicas.every((id) => isr.includes(id) || adding.includes(id)) ||
      (isr.length >= Number(await ofTopic('min.insync.replicas')) &&
        Number((await ofTopic('min.insync.racks')) ?? 1) <= 1)
    const [catchUp, sent, received] = await Promise.all([
      limitOf(leader, CATCH_UP),
      listedLimit('leader', leader),
      listedLimit('follower', follower)
    ])
    // The catch-up limit does not apply to a partition that is rejecting writes.
    return [...(catchUp.length > 0 && (await acceptsWrites()) ? catchUp : []), ...sent, ...received]
  }
}
