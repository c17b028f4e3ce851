import { booleanKey, configKeys, intKey, longKey, optional, stringKey } from '../../config-key.ts'

/** Kafka's selector that sends consumers to a replica in their rack. */
export const rackAwareSelector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/** Kafka's Long.MAX_VALUE, by its nearest double: "no limit". */
const LONG_MAX = 2 ** 63

/** Replication: who is in sync, and how much is copied at a time. */
export const replicationKeys = configKeys({
  'min.insync.replicas': intKey({
    defaultValue: 1,
    min: 1,
    dynamic: true,
    doc: 'Default of the topic config min.insync.replicas.'
  }),
  'unclean.leader.election.enable': booleanKey({
    defaultValue: false,
    dynamic: true,
    doc: 'Default of the topic config unclean.leader.election.enable.'
  }),
  'replica.lag.time.max.ms': longKey({
    defaultValue: 30_000,
    min: 1,
    doc: 'A follower that has not caught up for this long leaves the in-sync replicas.'
  }),
  'replica.fetch.max.bytes': intKey({
    defaultValue: 1_048_576,
    min: 0,
    doc: 'About how many bytes of one partition a leader sends to a follower at once.'
  }),
  'replica.fetch.response.max.bytes': intKey({
    defaultValue: 10_485_760,
    min: 0,
    doc: 'About how many bytes of all partitions may be on their way to a follower.'
  }),
  'replica.catchup.max.bytes.per.second': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    dynamic: true,
    own: true,
    doc: 'How fast this broker sends records to all followers that are not in sync, besides what producers write meanwhile. It sends less while that slows producers down. Partitions that refuse writes have no limit.'
  }),
  'leader.replication.throttled.rate': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    dynamic: true,
    doc: 'How many bytes a second this broker sends to followers that are not in sync, for the partitions whose leader.replication.throttled.replicas name it.'
  }),
  'follower.replication.throttled.rate': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    dynamic: true,
    doc: 'How many bytes a second this broker copies from leaders while it is not in sync, for the partitions whose follower.replication.throttled.replicas name it.'
  }),
  'replica.high.watermark.checkpoint.interval.ms': longKey({
    defaultValue: 5000,
    min: 1,
    doc: 'How often high watermarks are written to disk.'
  }),
  'replica.selector.class': optional(
    stringKey({
      defaultValue: '',
      allowed: ['', rackAwareSelector],
      doc: 'Which replica consumers read from (KIP-392). When not set: the leader. RackAwareReplicaSelector: an in-sync replica in the rack that the consumer names in client.rack. Set it on all brokers, with broker.rack. Any other class causes a warning, and consumers read from the leader.'
    })
  ),
  'max.incremental.fetch.session.cache.slots': intKey({
    defaultValue: 1000,
    min: 0,
    doc: 'How many incremental fetch sessions (KIP-227) this broker keeps.'
  }),
  'fetch.max.bytes': intKey({
    defaultValue: 57_671_680,
    min: 1024,
    doc: 'The maximum size of a response to a fetch. A single batch may exceed it.'
  })
})
