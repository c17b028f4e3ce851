import type { BrokerId } from '@gregor/base'
import type { BrokerRegistration, PartitionImage, PartitionRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { refusal, type Refusal } from './outcome.ts'
import { changePartition } from './partition-change.ts'
import type { ControllerState } from './state.ts'
import { partitionRules, topicRules } from './topic-rules.ts'

/** Describes the last run of Apache Kafka on a broker before `gregor migrate` imported the broker's directories. */
export interface KafkaRun {
  /** The incarnation id in the imported metadata (`kafkaIncarnationId`). */
  readonly incarnationId: string
  /** True if the broker did not shut down cleanly, so its logs may be missing unflushed records. */
  readonly wasKilled: boolean
}

/**
 * The imported metadata says which replicas are complete. That information is valid only for the directories that Kafka
 * last used on this broker. Without this check, a replica could become leader even though its directory is empty, was
 * restored from a backup or belongs to another cluster.
 */
export function wrongDirectories(awaited: BrokerRegistration, run: KafkaRun | undefined): Refusal | undefined {
  if (run?.incarnationId === awaited.incarnationId) return undefined
  const { id } = awaited
  const problem =
    run === undefined
      ? `This cluster was migrated from Apache Kafka, but the directories of broker ${id} were not`
      : `The directories of broker ${id} are not the ones it last used in the migrated Kafka cluster. They are from a different point in time or from another cluster`
  return refusal(
    ErrorCode.INVALID_REGISTRATION,
    `${problem}. Delete the directories that Gregor has used on that host, and run \`gregor migrate\` there on Kafka's directories. ` +
      `If they are lost, remove the broker: \`gregor brokers drain ${id}\`, then \`gregor brokers remove ${id}\``
  )
}

/**
 * An imported partition waits for its last leader, because that broker has the longest log and is the only eligible
 * replica. `lastKnownElr` lists the other replicas that have every committed record. Brokers that were shut down
 * cleanly take precedence over a broker that was killed (KIP-966).
 */
export function giveWay(state: ControllerState, killed: BrokerId): PartitionRecord[] {
  const rules = topicRules(state.image, state.config)
  return Array.from(state.image.partitionsOf(killed)).flatMap((partition) => {
    const conditions = partitionRules(state, partition, rules(partition.topic))
    if (partition.isr.length > 0) return changePartition(partition, { untrusted: killed }, conditions) ?? []
    const changed = behindOthers(partition, killed)
    return changed === undefined ? [] : changePartition({ ...partition, ...changed }, { newVersion: true }, conditions)!
  })
}

/** If all brokers were killed, only the last leader is eligible, regardless of which broker registers first. */
function behindOthers(
  { elr, lastKnownElr }: PartitionImage,
  killed: BrokerId
): Pick<PartitionImage, 'elr' | 'lastKnownElr'> | undefined {
  if (!elr.includes(killed) && !lastKnownElr.includes(killed)) return undefined
  const others = (brokers: readonly BrokerId[]): BrokerId[] => brokers.filter((broker) => broker !== killed)
  if (others(elr).length > 0) return { elr: others(elr), lastKnownElr: others(lastKnownElr) }
  return others(lastKnownElr).length > 0 ? { elr: others(lastKnownElr), lastKnownElr: [killed] } : undefined
}
