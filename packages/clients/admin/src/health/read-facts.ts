// These functions read their data through Kafka requests, so they work both in the CLI and inside a broker.
import { Semaphore } from '@gregor/base'
import { type Connection, ifAllowed, KafkaError, partitionText } from '@gregor/client'
import { gregorVersion, JOBS_LEVEL, LINK_LEVEL } from '@gregor/metadata'
import { isRedriveGroup } from '@gregor/protocol'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { drainStatus } from '../brokers/drain-status.ts'
import { isDraining } from '../brokers/draining.ts'
import { type KnownBroker, knownBrokers } from '../brokers/known.ts'
import { configsOf, requestName } from '../configs/resources.ts'
import { allGroups, type ListedGroup } from '../groups/all-groups.ts'
import { findStreamsGroup } from '../groups/streams.ts'
import { logDirsOf } from '../brokers/log-dirs.ts'
import { listJobs } from '../jobs/operations.ts'
import type { JobStatus } from '../jobs/status.ts'
import { describeLinks, type LinkStatus } from '../links/status.ts'
import { progressOf } from '../moves/copies.ts'
import { metadataWithMoves, movingPartitions, requiredReplicas } from '../moves/moves.ts'
import { siteRules } from '../moves/site-rule.ts'
import type { Session } from '../session.ts'
import { queueFacts } from '../why/queue-facts.ts'
import type { BrokerProbe, BrokerSettings, Fact, PartitionFacts } from './facts.ts'
import { hasOpenNodePort, securityKeys } from './node-security.ts'

/** How long to observe reassignments to see whether they are making progress. */
const WATCH_MS = 2000
const CONCURRENT_GROUPS_MAX = 8
const tieredKey = 'remote.log.storage.system.enable'
const settingKeys = [
  'admin.port',
  'process.roles',
  'controller.quorum.voters',
  'gregor.tier.bucket',
  'gregor.tier.prefix'
]

/** If an expected failure occurs, returns a result that marks the data as unavailable. */
export async function attempt<Value>(reading: Promise<Value>): Promise<Fact<Value>> {
  try {
    const value = await ifAllowed(reading)
    return value === undefined ? { failure: 'the user is not authorized to read this', isUnknown: true } : { value }
  } catch (error) {
    if (error instanceof KafkaError) return { failure: error.message }
    throw error
  }
}

export async function probeBroker({ cluster }: Session, broker: KnownBroker): Promise<BrokerProbe> {
  const connection = await cluster.at(broker)
  const seen = await connection.request(DescribeClusterApi, { includeClusterAuthorizedOperations: false })
  const configs = await ownConfigs(connection, broker.id)
  return {
    clusterId: seen.clusterId,
    liveBrokers: seen.brokers.map(({ brokerId }) => brokerId).toSorted((a, b) => a - b),
    apis: JSON.stringify([...connection.served].toSorted(([a], [b]) => a - b)),
    dirs: await logDirsOf(connection, []),
    hasOpenNodePort: hasOpenNodePort(configs),
    isTiered: configs.get(tieredKey) === 'true',
    settings: configs.size === 0 ? undefined : settingsIn(configs)
  }
}

/** Asks the broker directly, so that this also works for a fenced broker. The result is empty if the request is denied. */
async function ownConfigs(connection: Connection, id: number): Promise<ReadonlyMap<string, string>> {
  const configurationKeys = [...securityKeys, ...settingKeys, tieredKey]
  const resources = [{ ...requestName({ kind: 'broker', name: String(id) }), configurationKeys }]
  const { results } = await connection.request(DescribeConfigsApi, { resources })
  return new Map(results[0]?.configs.map(({ name, value }) => [name, value ?? '']))
}

function settingsIn(configs: ReadonlyMap<string, string>): BrokerSettings {
  const valueOf = (key: string): string => configs.get(key) ?? ''
  const place = `${valueOf('gregor.tier.bucket')}/${valueOf('gregor.tier.prefix')}`.split('/').filter(Boolean).join('/')
  return {
    adminPort: Number(valueOf('admin.port')) > 0 ? Number(valueOf('admin.port')) : undefined,
    mayVote: valueOf('process.roles').includes('controller'),
    voters: Array.from(valueOf('controller.quorum.voters').matchAll(/(\d+)@/g), ([, id]) => Number(id)),
    bucket: valueOf(tieredKey) === 'true' ? place : null
  }
}

export async function readPartitions({ cluster }: Session): Promise<PartitionFacts[]> {
  const { topics, moves } = await metadataWithMoves(cluster)
  const resources = topics.map(({ name }) => ({ kind: 'topic' as const, name: name ?? '' }))
  const configs = await configsOf(cluster, resources, ['min.insync.replicas', 'min.insync.racks'])
  const valueOf = (topic: string | null, key: string): number =>
    Number(configs.get(`topic ${topic}`)?.find(({ name }) => name === key)?.value ?? 1)
  const needsRacks = topics.some(({ name }) => valueOf(name, 'min.insync.racks') > 1)
  const ruleOf = siteRules(needsRacks ? (await knownBrokers(cluster)).brokers : [])
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, leaderId: leader, replicaNodes: replicas, isrNodes: isr }) => {
      const topic = name ?? ''
      const move = moves.get(partitionText({ topic, partition }))
      const required = requiredReplicas(replicas, move)
      const [minIsr, minSites] = [valueOf(topic, 'min.insync.replicas'), valueOf(topic, 'min.insync.racks')]
      const ofSites = minSites > 1 && { minSites, sites: ruleOf(minSites, replicas, move) }
      return { topic, partition, leader, replicas, isr, required, minIsr, ...ofSites }
    })
  )
}

export async function readMoves(session: Session) {
  const drainOf = async (broker: KnownBroker) =>
    (await isDraining(session.cluster, broker)) ? [await drainStatus(session, broker.id)] : []
  const moves = await progressOf(session, await movingPartitions(session.cluster), {
    watchMs: WATCH_MS,
    isCapped: () => false
  })
  const { brokers } = await knownBrokers(session.cluster)
  // A broker that does not respond is reported in a separate finding.
  const drains = await Promise.all(brokers.map((broker) => attempt(drainOf(broker))))
  return { moves, drains: drains.flatMap(({ value }) => value ?? []) }
}

export async function readQueues(session: Session) {
  const { groups, missing: unlisted } = await allGroups(session.cluster)
  const queues = groups.filter(({ id, type }) => type === 'share' && !isRedriveGroup(id))
  const permits = new Semaphore(CONCURRENT_GROUPS_MAX)
  const read = await Promise.all(queues.map(({ id }) => permits.run(() => attempt(queueFacts(session, { group: id })))))
  return {
    items: read.flatMap(({ value }) => value ?? []),
    missing: [...unlisted, ...read.flatMap(({ failure }) => failure ?? [])]
  }
}

/** Ignores coordinators that fail to list their groups, because the general groups check reports them. */
export async function readStreams({ cluster }: Session) {
  const { groups } = await allGroups(cluster)
  const running = groups.filter(({ type, state }) => type === 'streams' && state !== 'Empty')
  const permits = new Semaphore(CONCURRENT_GROUPS_MAX)
  const describe = async ({ id, coordinator }: ListedGroup) =>
    (await findStreamsGroup(await cluster.broker(coordinator), id)) ?? []
  const read = await Promise.all(running.map((group) => permits.run(() => attempt(describe(group)))))
  return { items: read.flatMap(({ value }) => value ?? []), missing: read.flatMap(({ failure }) => failure ?? []) }
}

/** If the cluster's feature level is too low for links, there are no links, so the admin port is not needed. */
export async function readLinks(session: Session): Promise<readonly LinkStatus[]> {
  const level = (await session.cluster.any()).features[gregorVersion.name] ?? 0
  return level < LINK_LEVEL ? [] : (await describeLinks.run(session, {})).links
}

/** If the cluster's feature level is too low for jobs, there are no jobs, so the admin port is not needed. */
export async function readJobs(session: Session): Promise<readonly JobStatus[]> {
  const level = (await session.cluster.any()).features[gregorVersion.name] ?? 0
  return level < JOBS_LEVEL ? [] : (await listJobs.run(session, {})).jobs
}
