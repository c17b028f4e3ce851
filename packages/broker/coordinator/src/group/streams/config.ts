import { resolveStreamsGroupConfig, type StreamsGroupConfig } from '@gregor/config'
import type { KeyValue } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { GroupContext } from '../context.ts'

export const ASSIGNOR_NAME = 'sticky'

/**
 * Kafka does not store the number of warm-up replicas. Gregor stores it only if it differs from this default, so that a
 * group migrated from Kafka does not rebalance.
 */
const DEFAULT_WARMUPS = 2

export const streamsConfigOf = ({ cluster, settings }: GroupContext, groupId: string): StreamsGroupConfig =>
  resolveStreamsGroupConfig(cluster.overrides(groupId), cluster.liveSettings?.() ?? settings)

/**
 * Returns the configs that require a new target assignment when they change. The keys are the ones that Kafka uses in
 * its records.
 */
export function assignmentConfigsOf(config: StreamsGroupConfig): KeyValue[] {
  const tags = config['streams.rack.aware.assignment.tags']
  const warmups = config['streams.num.warmup.replicas']
  return [
    { key: 'num.standby.replicas', value: String(config['streams.num.standby.replicas']) },
    ...(warmups === DEFAULT_WARMUPS ? [] : [{ key: 'num.warmup.replicas', value: String(warmups) }]),
    ...(tags.length === 0 ? [] : [{ key: 'rack.aware.assignment.tags', value: tags.join() }])
  ]
}

export const samePairs = (left: readonly KeyValue[], right: readonly KeyValue[]): boolean =>
  left.length === right.length &&
  left.every(({ key, value }, index) => key === right[index]!.key && value === right[index]!.value)
