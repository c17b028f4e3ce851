import { configEntry, configsOf } from '../configs/resources.ts'
import { moveProgress, progressOf } from '../moves/copies.ts'
import { movingPartitions } from '../moves/moves.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { isTieredBy, tierReports, type TierReports, tierReportsSchema } from '../tier/tier-reports.ts'
import { topicStateFields, topicStates } from './partitions.ts'

const result = s.object({
  ...topicStateFields,
  moves: s.array(moveProgress, 'The partitions that are being reassigned. Requires Describe on the cluster.'),
  configs: s.array(configEntry, 'The configs that are set on the topic.'),
  tier: s.nullable({
    ...tierReportsSchema,
    description: 'Null unless the topic is tiered. Requires Describe on the cluster.'
  })
})

export const describeTopic = operation({
  name: 'topics describe',
  summary: 'Returns the partitions, configs, reassignments and tiered storage state of a topic.',
  route: 'GET /topics/{topic}',
  permission: { topic: ['Describe', 'DescribeConfigs'] },
  input: s.object({ topic: s.name() }),
  result,
  run: async (session, { topic }) => (await describeTopics(session, [topic]))[0]!
})

export async function describeTopics(session: Session, names: readonly string[]): Promise<s.Infer<typeof result>[]> {
  const { cluster } = session
  const unique = [...new Set(names)]
  const states = await topicStates(cluster, unique)
  const resources = unique.map((name) => ({ kind: 'topic', name }) as const)
  const configs = await configsOf(cluster, resources)
  const moving = await progressOf(session, await movingPartitions(cluster, unique))
  const tiers = new Map<string, TierReports>()
  for (const topic of unique)
    if (isTieredBy(configs.get(`topic ${topic}`)!)) tiers.set(topic, await tierReports(session, { topic }))
  return states.map((state) => ({
    ...state,
    moves: moving.filter(({ topic }) => topic === state.name),
    configs: configs.get(`topic ${state.name}`)!.filter(({ source }) => source === 'topic'),
    tier: tiers.get(state.name) ?? null
  }))
}
