import { addressText } from '@gregor/base'
import { quorumState, type Report, type Session } from '@gregor/admin'
import { isDraining, type KnownBroker, knownBrokers } from '@gregor/admin/brokers'
import { table } from '@gregor/admin/format/table'
import { type Cluster, KafkaError } from '@gregor/client'

/** `gregor brokers`. */
export async function listBrokers({ cluster }: Session): Promise<Report> {
  const { clusterId, brokers } = await knownBrokers(cluster)
  const { topics } = await cluster.metadata(null)
  const partitions = topics.flatMap((topic) => topic.partitions)
  const controller = await controllerOf(cluster)
  const listed = await Promise.all(
    brokers.map(async (broker) => ({
      ...broker,
      controller: broker.id === controller,
      leaders: partitions.filter(({ leaderId }) => leaderId === broker.id).length,
      replicas: partitions.filter(({ replicaNodes }) => replicaNodes.includes(broker.id)).length,
      inSync: partitions.filter(({ isrNodes }) => isrNodes.includes(broker.id)).length,
      ...(await reach(cluster, broker))
    }))
  )
  const rows = listed.map((broker) => [
    broker.id,
    addressText(broker),
    broker.rack,
    stateText(broker),
    broker.controller ? 'controller' : '',
    broker.leaders,
    broker.replicas,
    broker.inSync,
    Object.entries(broker.features ?? {})
      .map(([name, level]) => `${name}=${level}`)
      .join(' ')
  ])
  const heads = ['id', 'address', 'rack', 'state', 'role', 'leaders', 'replicas', 'in sync', 'features']
  return { json: { clusterId, controller, brokers: listed }, text: `cluster ${clusterId}\n${table(heads, rows)}` }
}

function stateText({ fenced, reachable, draining, replicas }: Reached & KnownBroker & { replicas: number }): string {
  const state = fenced ? 'fenced' : reachable ? 'up' : 'unreachable from here'
  if (draining !== true) return state
  const drain = replicas === 0 ? 'drained' : 'draining'
  return state === 'up' ? drain : `${state}, ${drain}`
}

/** The active controller; null while there is none, or when the broker does not report it. */
const controllerOf = (cluster: Cluster): Promise<number | null> =>
  unlessFailed(async () => (await quorumState(cluster)).leader)

interface Reached {
  readonly reachable: boolean
  /** Levels of the finalized features; null when no broker could be asked. */
  readonly features: Readonly<Record<string, number>> | null
  /** Whether it is to give its replicas to others; null when no broker could be asked. */
  readonly draining: boolean | null
}

async function reach(cluster: Cluster, broker: KnownBroker): Promise<Reached> {
  const features = await unlessFailed(async () => (await cluster.at(broker)).features)
  const canTell = broker.fenced || features !== null
  const draining = canTell ? await unlessFailed(() => isDraining(cluster, broker)) : null
  return { reachable: features !== null, features, draining }
}

async function unlessFailed<Value>(ask: () => Promise<Value>): Promise<Value | null> {
  try {
    return await ask()
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  }
}
