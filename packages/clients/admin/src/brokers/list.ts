import { namesSite } from '@gregor/base'
import { type Cluster, unlessFailed } from '@gregor/client'
import { nodeOperation } from '../node-operation.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { isDraining } from './draining.ts'
import { type KnownBroker, knownBrokerFields, knownBrokers } from './known.ts'
import { quorumState } from './quorum-state.ts'
import { silentBrokers } from './unfenced-failures.ts'

export const listBrokers = operation({
  name: 'brokers list',
  summary:
    'Lists all registered brokers, including fenced ones. Replica counts include only the topics that the caller may describe.',
  route: 'GET /brokers',
  permission: { cluster: 'Describe' },
  input: s.object({}),
  result: s.object({
    clusterId: s.string(),
    controller: s.nullable(s.integer('The active controller. Null if there is none.')),
    brokers: s.array(
      s.object({
        ...knownBrokerFields,
        controller: s.boolean(),
        leaders: s.integer('The number of partitions that the broker leads.'),
        replicas: s.integer(),
        inSync: s.integer("The number of the broker's replicas that are in sync."),
        reachable: s.boolean(),
        features: s.nullable(s.record(s.integer(), 'The finalized feature levels. Null if the broker is unreachable.')),
        draining: s.nullable(s.boolean('Null if unknown. False if the caller lacks DescribeConfigs on the cluster.')),
        roundTripsMs: s.nullable(
          s.record(
            s.number(),
            'The round-trip time to each peer, by node id. Null unless broker.rack specifies a site and an admin port is reachable.'
          )
        )
      })
    )
  }),
  async run(session) {
    const { cluster } = session
    const { clusterId, brokers } = await knownBrokers(cluster)
    const { topics } = await cluster.metadata(null)
    const partitions = topics.flatMap((topic) =>
      topic.partitions.map((one) => ({ leader: one.leaderId, replicas: one.replicaNodes, isr: one.isrNodes }))
    )
    const controller = (await unlessFailed(quorumState(cluster)))?.leader ?? null
    const failed = controller !== null && controller >= 0 ? [] : await silentBrokers(session)
    const roundTrips = brokers.some(({ rack }) => rack !== null && namesSite(rack))
      ? (await unlessFailed(describeRoundTrips.run(session, {})))?.brokers
      : undefined
    const listed = await Promise.all(
      brokers.map(async (broker) => ({
        ...broker,
        controller: broker.id === controller,
        ...replicaCounts(broker.id, partitions, { hasFailed: failed.includes(broker.id) }),
        ...(await probe(cluster, broker)),
        ...(failed.includes(broker.id) && { reachable: false }),
        roundTripsMs: roundTrips?.[broker.id] ?? null
      }))
    )
    return { clusterId, controller, brokers: listed }
  }
})

interface Placement {
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

/** The metadata counts a failed broker until a controller has fenced it, which never happens without a quorum. */
export const replicaCounts = (id: number, partitions: readonly Placement[], { hasFailed = false }) => ({
  leaders: hasFailed ? 0 : partitions.filter(({ leader }) => leader === id).length,
  replicas: partitions.filter(({ replicas }) => replicas.includes(id)).length,
  inSync: hasFailed ? 0 : partitions.filter(({ isr }) => isr.includes(id)).length
})

/** The Kafka protocol has no field for round trips. */
export const describeRoundTrips = nodeOperation({
  name: 'console.round-trips',
  summary: 'Returns the round-trip times between the nodes, for `gregor brokers list`.',
  route: 'GET /private/round-trips',
  isNew: true,
  runsOn: 'any broker',
  timeoutMs: 2000,
  permission: { cluster: 'Describe' },
  input: s.object({}),
  result: s.object({ brokers: s.record(s.record(s.number())) })
})

async function probe(cluster: Cluster, broker: KnownBroker) {
  const features = (await unlessFailed(cluster.at(broker)))?.features ?? null
  const canQuery = broker.fenced || features !== null
  const draining = canQuery ? ((await unlessFailed(isDraining(cluster, broker))) ?? null) : null
  return { reachable: features !== null, features, draining }
}
