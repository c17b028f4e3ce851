import { sizeText } from '@gregor/base/format'
import { type Cluster, unlessFailed } from '@gregor/client'
import type { DrainStatus } from './drain-status.ts'
import { type KnownBroker, knownBrokers } from './known.ts'
import { logDirsOf } from './log-dirs.ts'

/**
 * Says why the replicas may not fit although the controller has accepted a drain. The controller relies on earlier
 * reports, and counts a replica that it has never measured as empty, so the brokers are asked again here.
 */
export async function drainDoubt(cluster: Cluster, status: DrainStatus): Promise<string | undefined> {
  const { broker, up, replicas, bytes, stuck } = status
  if (replicas === 0) return undefined
  const others = (await knownBrokers(cluster)).brokers.filter(({ id, fenced }) => id !== broker && !fenced)
  const free = await Promise.all(others.map((other) => unlessFailed(freeBytesOf(cluster, other))))
  const silent = others.filter((_, index) => free[index] === undefined).map(({ id }) => id)
  if (silent.length > 0)
    return `The disk usage of ${silent.length === 1 ? 'broker' : 'brokers'} ${silent.join(', ')} is unknown.`
  if (!up && stuck.length > 0) return `Broker ${broker} is down, so the size of some of its replicas is unknown.`
  const freeBytes = free.reduce((sum: number, own) => sum + own!, 0)
  return freeBytes < bytes ? `Other brokers have only ${sizeText(freeBytes)} free.` : undefined
}

async function freeBytesOf(cluster: Cluster, broker: KnownBroker): Promise<number | undefined> {
  const dirs = await logDirsOf(await cluster.at(broker), [])
  const known = dirs.flatMap(({ offline, usableBytes }) => (offline ? [] : (usableBytes ?? [])))
  return known.length === 0 ? undefined : known.reduce((sum, bytes) => sum + bytes)
}
