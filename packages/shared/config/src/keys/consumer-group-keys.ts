import { type ConfigKey, configKeys, intKey } from '../config-key.ts'
import { shareGroupKeys } from './share-group-keys.ts'
import { streamsGroupKeys } from './streams-group-keys.ts'

/** Per-group configs (config resource type GROUP). The names are the same as in Kafka. */
export const consumerGroupKeys = configKeys({
  'consumer.session.timeout.ms': intKey({
    defaultValue: 45_000,
    min: 1,
    brokerDefault: 'group.consumer.session.timeout.ms',
    doc: 'How long a member may go without a heartbeat before it is removed. The limits are group.consumer.min.session.timeout.ms and group.consumer.max.session.timeout.ms.'
  }),
  'consumer.heartbeat.interval.ms': intKey({
    defaultValue: 5000,
    min: 1,
    brokerDefault: 'group.consumer.heartbeat.interval.ms',
    doc: 'How often members send heartbeats. The limits are group.consumer.min.heartbeat.interval.ms and group.consumer.max.heartbeat.interval.ms.'
  }),
  'consumer.assignment.interval.ms': intKey({
    defaultValue: 1000,
    min: 0,
    brokerDefault: 'group.consumer.assignment.interval.ms',
    ignored: true,
    doc: 'Accepted for compatibility, without effect: a new assignment is computed as soon as it is needed.'
  })
})

/** Every config that a group may have. */
export const allGroupKeys: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>([
  ...Object.entries(consumerGroupKeys),
  ...Object.entries(shareGroupKeys),
  ...Object.entries(streamsGroupKeys)
])
