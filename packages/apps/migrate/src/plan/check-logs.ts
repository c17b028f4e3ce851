import { groupBy } from '@gregor/base'
import { LOG_SUFFIX, SWAP_SUFFIX } from '@gregor/log'
import { MAGIC_V2 } from '@gregor/protocol'
import { type Findings, abbreviatedList } from '../findings.ts'
import { type KafkaImage, type KafkaPartition, partitionsWhere } from '../kafka/kafka-image.ts'
import { restartKafka } from '../refusal.ts'
import type { FoundDir, FoundLog } from './found.ts'
import { completeReplicas } from './import-partition.ts'

/** Checks that a broker's logs match the metadata, because these replicas become leaders without further checks. */
export function checkLogs(image: KafkaImage, nodeId: number, dirs: readonly FoundDir[], findings: Findings): void {
  const logs = dirs.flatMap((dir) => dir.logs)
  const byName = groupBy(logs, ({ name }) => name)
  const namesOf = (matches: (log: FoundLog) => boolean): string[] => logs.filter(matches).map(({ name }) => name)
  const obstacle = (names: readonly string[], sentence: (names: string) => string): void => {
    if (names.length > 0) findings.obstacle(`${sentence(abbreviatedList([...new Set(names)]))}. ${restartKafka}`)
  }
  const isElectable = (state: KafkaPartition) => [...completeReplicas(state), ...state.lastKnownElr].includes(nodeId)
  obstacle(
    partitionsWhere(image, isElectable).filter((name) => !byName.has(name)),
    (names) =>
      `According to the metadata, this broker has a complete replica of ${names}, but no directory in log.dirs contains that data`
  )
  obstacle(
    namesOf(({ name }) => byName.get(name)!.length > 1),
    (names) => `More than one log directory contains ${names}`
  )
  obstacle(
    namesOf((log) => isAheadOf(image, log)),
    (names) => `The log of ${names} is newer than Kafka's metadata log, which has been truncated`
  )
  obstacle(
    namesOf(({ endOffset, recoveryPoint }) => endOffset !== undefined && endOffset < recoveryPoint),
    (names) => `The log of ${names} is shorter than it was when Kafka stopped`
  )
  obstacle(namesOf(isHalfSwapped), (names) => `Kafka was interrupted while replacing compacted segments of ${names}`)

  const lagging = image.brokers.get(nodeId)?.lagging ?? []
  if (lagging.length > 0)
    findings.note(
      `This broker's replicas of ${abbreviatedList(lagging)} were out of sync. They will catch up from their leaders`
    )
  const leftovers = dirs.flatMap((dir) => dir.leftovers)
  if (leftovers.length > 0)
    findings.note(
      `The directories of deleted topics, of stray replicas and of unfinished moves between log directories are not migrated: ${abbreviatedList(leftovers)}`
    )
}

export function checkFormats(dirs: readonly FoundDir[], findings: Findings): void {
  const old = dirs.flatMap(({ logs }) => logs).filter(({ magic }) => magic < MAGIC_V2)
  for (const [magic, logs] of groupBy(old, (log) => log.magic)) {
    findings.obstacle(
      `The log of ${abbreviatedList(logs.map(({ name }) => name))} has records in message format v${magic}, from before Kafka 0.11. Gregor does not read this format. ` +
        'Delete the old records in Kafka, or copy the topic so that they are rewritten in the current format'
    )
  }
}

/** Used instead of `checkLogs` while Kafka is running, because the logs and metadata can change at any time. */
export function noteRunning(image: KafkaImage, findings: Findings): void {
  findings.note(
    'Kafka is running, so the figures will change. The logs are compared with the metadata only after Kafka has stopped'
  )
  const underReplicated = partitionsWhere(image, ({ replicas, isr }) => isr.length < replicas.length)
  if (underReplicated.length > 0)
    findings.note(
      `Replicas of ${abbreviatedList(underReplicated)} are out of sync. Let them catch up before you stop Kafka`
    )
}

/**
 * Whether the log is newer than the metadata. This should be impossible, because a broker applies only the changes in
 * its own metadata log, and it renames the directories of deleted topics immediately.
 */
function isAheadOf({ topics }: KafkaImage, { topicId, partition, leaderEpoch, files }: FoundLog): boolean {
  const state = topicId === undefined ? undefined : topics.get(topicId)?.partitions[partition]
  if (state !== undefined) return leaderEpoch > state.leaderEpoch
  return [...files].some(([name, bytes]) => name.endsWith(LOG_SUFFIX) && bytes > 0)
}

/**
 * When Kafka swaps in a new segment, it starts by deleting the old segment that has the same name. So if that old
 * segment still exists, all the other old segments do too.
 */
function isHalfSwapped({ files }: FoundLog): boolean {
  return [...files.keys()].some((name) => name.endsWith(SWAP_SUFFIX) && !files.has(name.slice(0, -SWAP_SUFFIX.length)))
}
