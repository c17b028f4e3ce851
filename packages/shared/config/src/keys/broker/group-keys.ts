import { configKeys, intKey, listKey, longKey, stringKey, INT_MAX } from '../../config-key.ts'

export const groupKeys = configKeys({
  'group.initial.rebalance.delay.ms': intKey({
    defaultValue: 3000,
    min: 0,
    doc: 'How long a new group waits for more members before its first rebalance.'
  }),
  'group.min.session.timeout.ms': intKey({
    defaultValue: 6000,
    min: 1,
    doc: 'The shortest session timeout that a member may request.'
  }),
  'group.max.session.timeout.ms': intKey({
    defaultValue: 1_800_000,
    min: 1,
    doc: 'The longest session timeout that a member may request.'
  }),
  'group.max.size': intKey({
    defaultValue: INT_MAX,
    min: 1,
    doc: 'The maximum number of members in a group.'
  }),
  'group.coordinator.rebalance.protocols': listKey({
    defaultValue: ['classic', 'consumer', 'streams'],
    allowed: ['classic', 'consumer', 'share', 'streams'],
    doc: 'The protocols that groups may use. Share groups are controlled by the share.version feature instead. Streams groups also need the streams.version feature.'
  }),
  'group.consumer.session.timeout.ms': intKey({
    defaultValue: 45_000,
    min: 1,
    doc: 'How long a member of a consumer group (KIP-848) may go without a heartbeat before it is removed.'
  }),
  'group.consumer.min.session.timeout.ms': intKey({
    defaultValue: 45_000,
    min: 1,
    doc: 'The lower limit for the group config consumer.session.timeout.ms.'
  }),
  'group.consumer.max.session.timeout.ms': intKey({
    defaultValue: 60_000,
    min: 1,
    doc: 'The upper limit for the group config consumer.session.timeout.ms.'
  }),
  'group.consumer.heartbeat.interval.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: 'How often members of consumer groups (KIP-848) send heartbeats.'
  }),
  'group.consumer.min.heartbeat.interval.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: 'The lower limit for the group config consumer.heartbeat.interval.ms.'
  }),
  'group.consumer.max.heartbeat.interval.ms': intKey({
    defaultValue: 15_000,
    min: 1,
    doc: 'The upper limit for the group config consumer.heartbeat.interval.ms.'
  }),
  'group.consumer.max.size': intKey({
    defaultValue: INT_MAX,
    min: 1,
    doc: 'The maximum number of members in a consumer group (KIP-848).'
  }),
  'group.consumer.assignors': listKey({
    defaultValue: ['uniform', 'range'],
    allowed: [
      'uniform',
      'range',
      'org.apache.kafka.coordinator.group.assignor.UniformAssignor',
      'org.apache.kafka.coordinator.group.assignor.RangeAssignor'
    ],
    doc: "The assignors for consumer groups (KIP-848). The first is the default. Kafka's class names are accepted too."
  }),
  'group.lag.metrics.groups.max': intKey({
    defaultValue: 100,
    min: 0,
    max: 10_000,
    own: true,
    doc: 'The maximum number of groups for which a broker exports lag metrics (gregor_group_lag_*, gregor_group_topic_lag_*). Groups with members take priority. 0 = none.'
  }),
  'group.history.events': intKey({
    defaultValue: 100,
    min: 0,
    max: 10_000,
    own: true,
    doc: 'The number of events per group that the coordinator keeps in memory for `gregor groups describe --history`. At most 5000 events are kept per partition of __consumer_offsets. 0 = none.'
  }),
  'group.consumer.migration.policy': stringKey({
    defaultValue: 'bidirectional',
    allowed: ['bidirectional', 'upgrade', 'downgrade', 'disabled'],
    doc: 'Whether a group may change its protocol while it has members. upgrade: a classic group becomes a consumer group (KIP-848) when the first KIP-848 member joins. downgrade: a consumer group becomes a classic group when the last KIP-848 member leaves. bidirectional: both.'
  }),
  'offset.metadata.max.bytes': intKey({
    defaultValue: 4096,
    min: 0,
    doc: 'The maximum length of the metadata string that a client may store with a committed offset.'
  }),
  'offsets.commit.timeout.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: 'How long an offset commit may wait for the in-sync replicas.'
  }),
  'offsets.retention.minutes': intKey({
    defaultValue: 10_080,
    min: 1,
    doc: "How long a group's offsets are kept after the group becomes empty."
  }),
  'offsets.retention.check.interval.ms': longKey({
    defaultValue: 600_000,
    min: 1,
    doc: 'How often expired offsets are removed.'
  }),
  'offsets.load.buffer.size': intKey({
    defaultValue: 5_242_880,
    min: 1,
    ignored: true,
    doc: "Accepted for compatibility, without effect: offsets are loaded in chunks that fit in the broker's memory."
  }),
  'offsets.topic.compression.codec': intKey({
    defaultValue: 0,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: __consumer_offsets is stored uncompressed.'
  })
})
