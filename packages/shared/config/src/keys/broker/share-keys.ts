import { booleanKey, configKeys, intKey, listKey, shortKey, stringKey } from '../../config-key.ts'

const lowerLimit = (name: string): string => `The lower limit for the group config share.${name}.`
const upperLimit = (name: string): string => `The upper limit for the group config share.${name}.`

/** Share groups (KIP-932) and their dead letters (KIP-1191). */
export const shareKeys = configKeys({
  'group.share.session.timeout.ms': intKey({
    defaultValue: 45_000,
    min: 1,
    doc: 'How long a member of a share group may go without a heartbeat before it is removed.'
  }),
  'group.share.min.session.timeout.ms': intKey({ defaultValue: 45_000, min: 1, doc: lowerLimit('session.timeout.ms') }),
  'group.share.max.session.timeout.ms': intKey({ defaultValue: 60_000, min: 1, doc: upperLimit('session.timeout.ms') }),
  'group.share.heartbeat.interval.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: 'How often members of share groups send heartbeats.'
  }),
  'group.share.min.heartbeat.interval.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: lowerLimit('heartbeat.interval.ms')
  }),
  'group.share.max.heartbeat.interval.ms': intKey({
    defaultValue: 15_000,
    min: 1,
    doc: upperLimit('heartbeat.interval.ms')
  }),
  'group.share.max.size': intKey({
    defaultValue: 200,
    min: 1,
    max: 1000,
    doc: 'The maximum number of members in a share group.'
  }),
  'group.share.assignors': listKey({
    defaultValue: ['simple'],
    allowed: ['simple', 'org.apache.kafka.coordinator.group.assignor.SimpleAssignor'],
    ignored: true,
    doc: 'Accepted for compatibility, without effect: simple is the only assignor.'
  }),
  'group.share.record.lock.duration.ms': intKey({
    defaultValue: 30_000,
    min: 1000,
    max: 3_600_000,
    doc: 'How long a member of a share group holds the lock on a record. When the lock expires, the record is delivered again.'
  }),
  'group.share.min.record.lock.duration.ms': intKey({
    defaultValue: 15_000,
    min: 1000,
    max: 30_000,
    doc: lowerLimit('record.lock.duration.ms')
  }),
  'group.share.max.record.lock.duration.ms': intKey({
    defaultValue: 86_400_000,
    min: 30_000,
    doc: `${upperLimit('record.lock.duration.ms')} Kafka's default is 60000.`
  }),
  'group.share.delivery.count.limit': intKey({
    defaultValue: 5,
    min: 2,
    max: 25,
    doc: 'The maximum number of times that a share group delivers a record.'
  }),
  'group.share.min.delivery.count.limit': intKey({
    defaultValue: 1,
    min: 1,
    max: 5,
    doc: `${lowerLimit('delivery.count.limit')} Kafka's default is 2.`
  }),
  'group.share.max.delivery.count.limit': intKey({
    defaultValue: 10_000,
    min: 5,
    // Delivery counts are stored and sent as 16-bit integers.
    max: 32_767,
    doc: `${upperLimit('delivery.count.limit')} Kafka's default is 10.`
  }),
  'group.share.partition.max.record.locks': intKey({
    defaultValue: 2000,
    min: 100,
    max: 10_000,
    doc: 'The maximum number of records in a partition that can be locked by the members of a share group at the same time.'
  }),
  'group.share.min.partition.max.record.locks': intKey({
    defaultValue: 100,
    min: 100,
    max: 2000,
    doc: lowerLimit('partition.max.record.locks')
  }),
  'group.share.max.partition.max.record.locks': intKey({
    defaultValue: 4000,
    min: 2000,
    max: 10_000,
    doc: upperLimit('partition.max.record.locks')
  }),
  'group.share.partition.max.waiting.records': intKey({
    defaultValue: 100_000,
    min: 1,
    max: 200_000,
    own: true,
    doc: 'The maximum number of waiting records per partition in a share group. A record may be waiting for its delivery time, for an earlier record with the same key, for a retry, or for a write to the dead-letter topic. Once the limit is reached, later records are not delivered until the number of waiting records drops.'
  }),
  'group.share.max.share.sessions': intKey({
    defaultValue: 2000,
    min: 1,
    doc: 'The maximum number of share group members that can fetch from this broker.'
  }),
  'errors.deadletterqueue.topic.name.prefix': stringKey({
    defaultValue: 'dlq.',
    dynamic: true,
    doc: 'The required prefix of dead-letter topic names. Empty = any name.'
  }),
  'errors.deadletterqueue.auto.create.topics.enable': booleanKey({
    defaultValue: false,
    dynamic: true,
    doc: 'Whether a missing dead-letter topic is created when a share group needs it.'
  }),
  'share.coordinator.state.topic.num.partitions': intKey({
    defaultValue: 50,
    min: 1,
    doc: 'The number of partitions of __share_group_state, applied when the topic is created.'
  }),
  'share.coordinator.state.topic.replication.factor': shortKey({
    defaultValue: 3,
    min: 1,
    doc: 'The number of replicas of __share_group_state, applied when the topic is created.'
  }),
  'share.coordinator.state.topic.min.isr': shortKey({
    defaultValue: 2,
    min: 1,
    doc: 'The min.insync.replicas of __share_group_state, applied when the topic is created.'
  }),
  'share.coordinator.state.topic.segment.bytes': intKey({
    defaultValue: 104_857_600,
    min: 1,
    doc: 'The segment.bytes of __share_group_state, applied when the topic is created.'
  }),
  'share.coordinator.state.topic.prune.interval.ms': intKey({
    defaultValue: 300_000,
    min: 1,
    doc: 'How often obsolete records are removed from __share_group_state.'
  }),
  'share.coordinator.snapshot.update.records.per.snapshot': intKey({
    defaultValue: 500,
    min: 0,
    doc: 'How many updates are written between snapshots of the full state of a share partition.'
  }),
  'share.coordinator.write.timeout.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: 'How long a write to __share_group_state may wait for the in-sync replicas.'
  })
})
