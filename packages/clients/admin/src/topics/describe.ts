import { MIRROR_CONFIG } from '@gregor/metadata/links'
import { unfencedFailures, withoutFailed } from '../brokers/unfenced-failures.ts'
import { type ConfigEntry, configEntry, configsOf } from '../configs/resources.ts'
import { moveProgress, progressOf } from '../moves/copies.ts'
import { movingPartitions } from '../moves/moves.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { isTieredBy, tierReports, type TierReports, tierReportsSchema } from '../tier/tier-reports.ts'
import { extentFields, extentsOf } from './extents.ts'
import { mirrorIn } from './mirror.ts'
import { type PartitionState, partitionStateFields, topicStateFields, topicStates } from './partitions.ts'

const result = s.object({
  ...topicStateFields,
  partitions: s.array(s.object({ ...partitionStateFields, ...extentFields })),
  moves: s.array(moveProgress, 'The partitions that are being reassigned. Requires Describe on the cluster.'),
  configs: s.array(configEntry, 'The configs that are set on the topic.'),
  mirror: s.optional(s.object({ link: s.string(), state: s.string() }, 'Present if the topic is a read-only mirror.')),
  tier: s.nullable({
    ...tierReportsSchema,
    description: 'Null unless the topic is tiered. Requires Describe on the cluster.'
  })
})

export const describeTopic = operation({
  name: 'topics describe',
  summary: 'Returns the partitions, offsets, sizes, configs, reassignments and tiered storage state of a topic.',
  route: 'GET /topics/{topic}',
  permission: { topic: ['Describe', 'DescribeConfigs'] },
  input: s.object({ topic: s.name() }),
  result,
  run: async (session, { topic }) => (await describeTopics(session, [topic]))[0]!
})

export async function describeTopics(session: Session, names: readonly string[]): Promise<s.Infer<typeof result>[]> {
  const { cluster } = session
  const unique = [...new Set(names)]
  const recorded = await topicStates(cluster, unique)
  const failed = await unfencedFailures(session)
  const states = recorded.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((one) => withFailed(one, failed))
  }))
  const resources = unique.map((name) => ({ kind: 'topic', name }) as const)
  const configs = await configsOf(cluster, resources)
  const mirrors = await configsOf(cluster, resources, [MIRROR_CONFIG])
  const moving = await progressOf(session, await movingPartitions(cluster, unique))
  const tiers = new Map<string, TierReports>()
  for (const topic of unique)
    if (isTieredBy(configs.get(`topic ${topic}`)!)) tiers.set(topic, await tierReports(session, { topic }))
  const places = states.flatMap(({ name, partitions }) => partitions.map((one) => ({ ...one, topic: name })))
  const extents = (await extentsOf(cluster, places)).values()
  return states.map((state) => ({
    ...state,
    partitions: state.partitions.map((one) => ({ ...one, ...extents.next().value! })),
    moves: moving.filter(({ topic }) => topic === state.name),
    configs: configs.get(`topic ${state.name}`)!.filter(({ source }) => source === 'topic'),
    ...mirrorField(mirrors.get(`topic ${state.name}`)!),
    tier: tiers.get(state.name) ?? null
  }))
}

const withFailed = (state: PartitionState, failed: readonly number[]): PartitionState => ({
  ...withoutFailed(state, failed),
  offline: [...new Set([...state.offline, ...state.replicas.filter((id) => failed.includes(id))])]
})

function mirrorField(configs: readonly ConfigEntry[]) {
  const mirror = mirrorIn(configs)
  return mirror && { mirror }
}
