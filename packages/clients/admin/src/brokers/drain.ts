import { sizeText } from '@gregor/base/format'
import { type Cluster, unlessFailed } from '@gregor/client'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { drainPreviewSchema, drainStatus, type DrainStatus, drainStatusSchema } from './drain-status.ts'
import { awaitDraining, isDraining, setDraining } from './draining.ts'
import { brokerInput, knownBroker, type KnownBroker, knownBrokers } from './known.ts'
import { logDirsOf } from './log-dirs.ts'

export const drainBroker = operation({
  name: 'brokers drain',
  summary: 'Starts moving all replicas of a broker to other brokers. Returns without waiting for the moves.',
  route: 'PUT /brokers/{id}/drain',
  permission: { cluster: 'AlterConfigs' },
  input: brokerInput,
  result: s.object({ broker: s.integer(), wasDraining: s.boolean() }),
  async run(session, { id }) {
    const { cluster, audit } = session
    const wasDraining = await isDraining(cluster, await knownBroker(cluster, id))
    if (!wasDraining) {
      await setDraining(cluster, id, { draining: true })
      audit?.({ operation: 'DrainBroker', resource: `broker ${id}` })
      await awaitDraining(session, id, true)
    }
    return { broker: id, wasDraining }
  }
})

export const previewDrain = operation({
  name: 'brokers drain preview',
  summary:
    "Checks whether the other brokers have enough disk space for a broker's replicas. If they do not, the request fails with a list of reasons.",
  route: 'POST /brokers/{id}/drain/preview',
  isReadOnly: true,
  permission: { cluster: ['Describe', 'AlterConfigs'] },
  input: brokerInput,
  result: drainPreviewSchema,
  async run(session, { id }) {
    await knownBroker(session.cluster, id)
    const warning = await setDraining(session.cluster, id, { draining: true, validateOnly: true })
    // The controller has just found a target for every replica, so there are no stuck replicas to explain.
    const status = await drainStatus(session, id, () => Promise.resolve([]))
    return { ...status, warning: warning ?? (await drainDoubt(session.cluster, status)) }
  }
})

export const describeDrain = operation({
  name: 'brokers drain status',
  summary: "Returns the progress of a broker's drain.",
  route: 'GET /brokers/{id}/drain',
  permission: { cluster: ['Describe', 'DescribeConfigs'] },
  input: brokerInput,
  result: drainStatusSchema,
  run: (session, { id }) => drainStatus(session, id)
})

export const undrainBroker = operation({
  name: 'brokers undrain',
  summary: 'Stops draining a broker. The broker then accepts new replicas again.',
  route: 'DELETE /brokers/{id}/drain',
  permission: { cluster: 'AlterConfigs' },
  input: brokerInput,
  result: s.object({ broker: s.integer(), wasDraining: s.boolean() }),
  async run(session, { id }) {
    const { cluster, audit } = session
    const wasDraining = await isDraining(cluster, await knownBroker(cluster, id))
    await setDraining(cluster, id, { draining: false })
    audit?.({ operation: 'UndrainBroker', resource: `broker ${id}` })
    await awaitDraining(session, id, false)
    return { broker: id, wasDraining }
  }
})

/**
 * Says why the replicas may not fit although the controller has accepted a drain. The controller relies on earlier
 * reports, and counts a replica that it has never measured as empty, so the brokers are asked again here.
 */
async function drainDoubt(cluster: Cluster, status: DrainStatus): Promise<string | undefined> {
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
