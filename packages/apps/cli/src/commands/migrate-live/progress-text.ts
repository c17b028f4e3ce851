import { count } from '@gregor/base/format'
import type { GroupProgress, Progress, TopicProgress } from './progress.ts'
import { table } from '../../format/table.ts'

const isCopied = ({ missingPartitions, behind }: TopicProgress): boolean => missingPartitions === 0 && behind === 0

/** Returns true if Gregor has every record that Kafka currently has, and no group is still consuming from Kafka. */
export const isCaughtUp = ({ topics, groups }: Progress): boolean =>
  topics.every(isCopied) && groups.every((group) => group.missingOffsets === 0 && !group.runsInKafka)

export function progressText(progress: Progress): string {
  const { topics, groups } = progress
  const open = topics.filter((topic) => !isCopied(topic))
  const topicRows = open.map((topic) => [topic.name, topic.partitions, topic.missingPartitions, topic.behind])
  const groupRows = groups.map((group) => [group.id, group.lagInKafka, group.lagInGregor, nextStep(group)])
  return [
    `Gregor has all committed records for ${topics.length - open.length} of ${count(topics.length, 'topic')}.`,
    ...(open.length > 0 ? [table(['topic', 'partitions', 'missing', 'records behind, at most'], topicRows)] : []),
    ...(groups.length > 0 ? [table(['group', 'lag in kafka', 'lag in gregor', 'next'], groupRows)] : []),
    verdict(progress)
  ].join('\n\n')
}

function nextStep({ runsInKafka, runsInGregor, missingOffsets, lagInKafka, lagInGregor }: GroupProgress): string {
  if (runsInGregor) return runsInKafka ? 'running in both clusters: stop it in one' : 'has moved'
  if (missingOffsets > 0)
    return `no offset in Gregor for ${count(missingOffsets, 'partition')}: wait, or let the group catch up in Kafka`
  if (runsInKafka) return 'stop it in Kafka'
  const again = lagInGregor - lagInKafka
  return `start it in Gregor${again > 0 ? `; it will reread about ${count(again, 'record')}` : ''}`
}

function verdict(progress: Progress): string {
  if (isCaughtUp(progress))
    return 'The mirror has caught up. If the producers have stopped, it is safe to restart them against Gregor.'
  return progress.topics.every(isCopied)
    ? 'Move the groups before the producers.'
    : "Producers cannot start in Gregor yet. If the numbers do not decrease, check MirrorMaker's log and look for open transactions."
}
