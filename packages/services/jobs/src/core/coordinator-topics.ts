import { internalTopics } from '@gregor/metadata'

const replicaKeys = [
  [internalTopics.transactionState, 'transaction.state.log.replication.factor'],
  [internalTopics.consumerOffsets, 'offsets.topic.replication.factor']
] as const

interface ClusterView {
  readonly brokers: ReadonlyMap<number, { readonly fenced: boolean }>
  topicByName(name: string): unknown
}

/**
 * Explains why an internal topic that every job needs cannot be created. Without this check, a task would only see that
 * no coordinator is available.
 */
export function coordinatorTopicProblem(
  image: ClusterView,
  settings: Readonly<Record<(typeof replicaKeys)[number][1], number>>
): string | undefined {
  const alive = [...image.brokers.values()].filter(({ fenced }) => !fenced).length
  const missing = replicaKeys.find(([topic, key]) => image.topicByName(topic) === undefined && settings[key] > alive)
  if (missing === undefined) return undefined
  const [topic, key] = missing
  return (
    `Jobs need the topic ${topic}, which is created when ${settings[key]} brokers are alive. ` +
    `Only ${alive} ${alive === 1 ? 'is' : 'are'} alive. Start more brokers, or lower ${key} in the brokers' config files and restart them.`
  )
}
