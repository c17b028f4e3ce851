import type { Report, Session } from '@gregor/admin'
import { type ConfigEntry, configsOf } from '@gregor/admin/configs'
import { list, printable, table } from '@gregor/admin/format/table'
import { type MoveProgress, moveText, movingPartitions, progressOf, requiredReplicas } from '@gregor/admin/moves'
import { isTieredBy, sizesText, tierReports, type TierReports } from '@gregor/admin/tier'
import { type TopicState, topicStates } from '@gregor/admin/topics'
import { count } from '@gregor/base/format'

type DescribedTopic = TopicState & {
  readonly configs: readonly ConfigEntry[]
  /** Of its partitions. */
  readonly moves: readonly MoveProgress[]
  /** Null unless it is tiered. */
  readonly tier: TierReports | null
}

/** `gregor topics describe TOPIC...`. */
export async function describeTopics(session: Session, names: readonly string[]): Promise<Report> {
  const { cluster } = session
  const unique = [...new Set(names)]
  const states = await topicStates(cluster, unique)
  const configs = await configsOf(
    cluster,
    unique.map((name) => ({ kind: 'topic', name }))
  )
  const moving = await progressOf(session, await movingPartitions(cluster, unique))
  const tiers = new Map<string, TierReports>()
  for (const topic of unique)
    if (isTieredBy(configs.get(`topic ${topic}`)!)) tiers.set(topic, await tierReports(session, { topic }))
  const topics = states.map((state) => ({
    ...state,
    moves: moving.filter(({ topic }) => topic === state.name),
    configs: configs.get(`topic ${state.name}`)!.filter(({ source }) => source === 'topic'),
    tier: tiers.get(state.name) ?? null
  }))
  return { json: { topics }, text: topics.map(topicText).join('\n\n') }
}

function topicText(topic: DescribedTopic): string {
  const first = topic.partitions[0]
  const move = topic.moves.find(({ partition }) => partition === first?.partition)
  const replicas = requiredReplicas(first?.replicas ?? [], move)
  const moves = topic.moves.map((moving) => `\n${moveText(moving)}`).join('')
  const configs = topic.configs.map(({ name, value }) => `${name}=${printable(value ?? '(hidden)')}`).join(' ')
  const tier = topic.tier === null ? '' : `\ntiered: ${sizesText(topic.tier, topic.partitions.length)}`
  return `${topic.name} (id ${topic.id}), ${count(topic.partitions.length, 'partition')}, ${count(replicas, 'replica')}
configs: ${configs || 'all defaults'}${tier}
${table(
  ['partition', 'leader', 'epoch', 'replicas', 'isr', 'elr', 'offline'],
  topic.partitions.map(({ partition, leader, leaderEpoch, replicas: all, isr, elr, offline }) => [
    partition,
    leader < 0 ? 'none' : String(leader),
    leaderEpoch,
    list(all),
    list(isr),
    list(elr ?? []),
    list(offline)
  ])
)}${moves}`
}
