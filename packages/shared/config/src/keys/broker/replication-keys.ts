import { booleanKey, configKeys, intKey, listKey, longKey, optional, stringKey, LONG_MAX } from '../../config-key.ts'

/** Kafka's replica selector, which directs consumers to a replica in their own rack. */
export const rackAwareSelector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

export const replicationKeys = configKeys({
  'min.insync.replicas': intKey({
    defaultValue: 1,
    min: 1,
    dynamic: true,
    doc: 'The default for the topic config min.insync.replicas.'
  }),
  'min.insync.racks': intKey({
    defaultValue: 1,
    min: 1,
    dynamic: true,
    own: true,
    doc: "The default for the topic config min.insync.racks, including internal topics. If it is set in server.properties, all brokers use the value in the active controller's file."
  }),
  'gregor.leader.racks': listKey({
    defaultValue: [],
    dynamic: true,
    own: true,
    doc: 'The default for the topic config gregor.leader.racks. It also applies to the coordinators and to the active controller.'
  }),
  'unclean.leader.election.enable': booleanKey({
    defaultValue: false,
    dynamic: true,
    doc: 'The default for the topic config unclean.leader.election.enable.'
  }),
  'replica.lag.time.max.ms': longKey({
    defaultValue: 30_000,
    min: 1,
    doc: 'A follower that has not caught up for this long is removed from the in-sync replicas.'
  }),
  'replica.fetch.max.bytes': intKey({
    defaultValue: 1_048_576,
    min: 0,
    doc: 'The approximate maximum number of bytes per partition that a leader sends to a follower in one message.'
  }),
  'replica.fetch.response.max.bytes': intKey({
    defaultValue: 10_485_760,
    min: 0,
    doc: 'The approximate maximum number of bytes in flight to a follower, across all partitions.'
  }),
  'replica.catchup.max.bytes.per.second': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    dynamic: true,
    own: true,
    doc: 'The maximum total rate at which this broker sends records to out-of-sync followers. Newly produced records are replicated on top of this rate. The broker sends less if catch-up traffic slows producers down. The limit does not apply to partitions that are rejecting writes.'
  }),
  'leader.replication.throttled.rate': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    dynamic: true,
    doc: 'The maximum rate, in bytes per second, at which this broker sends records to out-of-sync followers. The limit applies to partitions whose leader.replication.throttled.replicas includes this broker.'
  }),
  'follower.replication.throttled.rate': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    dynamic: true,
    doc: 'The maximum rate, in bytes per second, at which this broker copies records from leaders while it is out of sync. The limit applies to partitions whose follower.replication.throttled.replicas includes this broker.'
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
      doc: 'Selects the replica that consumers read from (KIP-392). By default, a consumer reads from the leader. With RackAwareReplicaSelector, it reads from an in-sync replica in its client.rack, or else in the same site. Set this key and broker.rack on all brokers. With any other class, the broker logs a warning and consumers read from the leader.'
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
    doc: 'The maximum size of a fetch response. The limit may be exceeded if the first batch alone is larger. A response is also limited by the free memory, to 6 MiB with the default gregor.memory.max.bytes.'
  })
})
