import {
  booleanKey,
  type ConfigKey,
  configKeys,
  type ConfigValues,
  defaultValues,
  doubleKey,
  intKey,
  listKey,
  longKey,
  stringKey,
  LONG_MAX
} from '../config-key.ts'

export const SQL_TABLE_KEY = 'gregor.sql.table'

/** A list of replicas, in the format that kafka-reassign-partitions writes (KIP-73). */
const throttledReplicas = (what: string): ReturnType<typeof listKey> =>
  listKey({
    defaultValue: [],
    form: {
      pattern: /^(\*|\d+:\d+(,\d+:\d+)*)?$/,
      words:
        "the literal '*' or a list of replicas in the following format: [partitionId]:[brokerId],[partitionId]:[brokerId],..."
    },
    doc: `${what}, as partition:broker,…; * = all replicas of the topic.`
  })

const schemaValidation = (field: string): ReturnType<typeof booleanKey> =>
  booleanKey({
    defaultValue: false,
    own: true,
    doc: `Whether each ${field} must carry the id of a schema that is registered for the topic. A null ${field} is accepted. The payload is not validated.`
  })

const strategyClass = (name: string): string => `io.confluent.kafka.serializers.subject.${name}Strategy`

const subjectNameStrategy = (field: string): ReturnType<typeof stringKey> =>
  stringKey({
    defaultValue: strategyClass('TopicName'),
    allowed: ['TopicName', 'RecordName', 'TopicRecordName'].map(strategyClass),
    own: true,
    doc: `The subject that is checked by confluent.${field}.schema.validation: either TOPIC-${field}, NAME or TOPIC-NAME, where NAME is the name of the record type.`
  })

/** All topic configs that Gregor uses. The names, defaults and bounds are the same as in Kafka. */
export const topicKeys = configKeys({
  'cleanup.policy': listKey({
    defaultValue: ['delete'],
    allowed: ['compact', 'delete'],
    brokerDefault: 'log.cleanup.policy',
    doc: 'What happens to old records. delete: segments are deleted according to retention.ms and retention.bytes. compact: only the newest record of each key is kept.'
  }),
  'compression.type': stringKey({
    defaultValue: 'producer',
    allowed: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    brokerDefault: 'compression.type',
    doc: 'How batches are compressed on disk. producer = as the producer sent them.'
  }),
  'compression.gzip.level': intKey({
    defaultValue: -1,
    min: 1,
    max: 9,
    also: -1,
    brokerDefault: 'compression.gzip.level',
    doc: "The level for compression.type=gzip, from 1 (fast) to 9 (small). -1 = gzip's default."
  }),
  'compression.lz4.level': intKey({
    defaultValue: 9,
    min: 1,
    max: 17,
    brokerDefault: 'compression.lz4.level',
    doc: 'The level for compression.type=lz4, from 1 (fast) to 17 (small).'
  }),
  'compression.zstd.level': intKey({
    defaultValue: 3,
    min: -131_072,
    max: 22,
    brokerDefault: 'compression.zstd.level',
    doc: 'The compression level for compression.type=zstd, from negative values (fastest) to 22 (smallest output).'
  }),
  'confluent.key.schema.validation': schemaValidation('key'),
  'confluent.key.subject.name.strategy': subjectNameStrategy('key'),
  'confluent.value.schema.validation': schemaValidation('value'),
  'confluent.value.subject.name.strategy': subjectNameStrategy('value'),
  'delete.retention.ms': longKey({
    defaultValue: 86_400_000,
    min: 0,
    brokerDefault: 'log.cleaner.delete.retention.ms',
    doc: 'How long a compacted topic keeps a tombstone after the earlier records with the same key have been removed. To see every deletion, a consumer that starts at the beginning of the log must reach the end within this time.'
  }),
  'file.delete.delay.ms': longKey({
    defaultValue: 60_000,
    min: 0,
    brokerDefault: 'log.segment.delete.delay.ms',
    doc: 'How long the files of a deleted segment stay on disk.'
  }),
  'flush.before.ack': booleanKey({
    defaultValue: true,
    brokerDefault: 'flush.before.ack',
    own: true,
    doc: 'Whether a replica must flush a record to disk before the record counts as replicated. If false, Gregor behaves like Apache Kafka. This is faster, but records are lost if all replicas lose power at the same time.'
  }),
  'flush.messages': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    brokerDefault: 'log.flush.interval.messages',
    ignored: true,
    doc: 'Accepted for compatibility, without effect: flush.before.ack decides when records are flushed.'
  }),
  'flush.ms': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    brokerDefault: 'log.flush.interval.ms',
    ignored: true,
    doc: 'Accepted for compatibility, without effect: flush.before.ack decides when records are flushed.'
  }),
  'follower.replication.throttled.replicas': throttledReplicas(
    'The follower replicas to which follower.replication.throttled.rate applies while they are out of sync'
  ),
  'remote.storage.enable': booleanKey({
    defaultValue: false,
    doc: "Whether closed segments are copied to the cluster's bucket, so that brokers only need to keep the newest segments (KIP-405). Not supported for compacted topics."
  }),
  'local.retention.ms': longKey({
    defaultValue: -2,
    min: -2,
    brokerDefault: 'log.local.retention.ms',
    doc: 'How long brokers keep a local segment that has been uploaded to the bucket. -2 = same as retention.ms; -1 = no limit.'
  }),
  'local.retention.bytes': longKey({
    defaultValue: -2,
    min: -2,
    brokerDefault: 'log.local.retention.bytes',
    doc: 'When the local log exceeds this size, the replica deletes local segments that have already been uploaded to the bucket. -2 = same as retention.bytes; -1 = no limit.'
  }),
  'remote.log.copy.disable': booleanKey({
    defaultValue: false,
    doc: 'Whether uploads to the bucket are disabled. Segments already in the bucket stay readable until retention deletes them.'
  }),
  'remote.log.delete.on.disable': booleanKey({
    defaultValue: false,
    doc: 'Must be true before you can turn off remote.storage.enable. Turning it off deletes the records that exist only in the bucket.'
  }),
  'remote.copy.lag.ms': longKey({
    defaultValue: 0,
    min: -1,
    brokerDefault: 'log.remote.copy.lag.ms',
    doc: "How old a segment's newest record must be before the segment is copied to the bucket. 0 = immediately; -1 = same as local.retention.ms."
  }),
  'remote.copy.lag.bytes': longKey({
    defaultValue: -1,
    min: -1,
    brokerDefault: 'log.remote.copy.lag.bytes',
    doc: 'A segment is copied to the bucket once the local log has this many bytes of newer data, even if remote.copy.lag.ms has not passed. 0 = immediately; -1 = same as local.retention.bytes.'
  }),
  'errors.deadletterqueue.group.enable': booleanKey({
    defaultValue: false,
    doc: 'Whether share groups may write their dead letters to the topic (KIP-1191).'
  }),
  'gregor.protected': booleanKey({
    defaultValue: false,
    own: true,
    doc: 'If true, only super.users can write to the topic, add partitions, and delete the topic or its records. ACLs cannot grant these operations to anyone else. The schema registry sets this config on _schemas.'
  }),
  'gregor.read.requires': listKey({
    defaultValue: [],
    own: true,
    doc: 'Topics on which a client needs Read permission too, in order to read this topic. A continuous query lists its inputs here on its topic for rejected records.'
  }),
  'gregor.sql.table': stringKey({
    defaultValue: '',
    own: true,
    doc: 'The columns and options that CREATE TABLE has given the topic. Empty = SQL takes the columns from a schema or from the records.'
  }),
  'gregor.leader.racks': listKey({
    defaultValue: [],
    own: true,
    brokerDefault: 'gregor.leader.racks',
    doc: 'The sites or racks in which partition leaders should be placed, in order of preference. Empty = anywhere.'
  }),
  'index.interval.bytes': intKey({
    defaultValue: 4096,
    min: 0,
    brokerDefault: 'log.index.interval.bytes',
    doc: 'The approximate number of log bytes between two index entries.'
  }),
  'leader.replication.throttled.replicas': throttledReplicas(
    'The leader replicas that are subject to leader.replication.throttled.rate when they send records to out-of-sync followers'
  ),
  'max.compaction.lag.ms': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    brokerDefault: 'log.cleaner.max.compaction.lag.ms',
    doc: 'The maximum time that a record in a compacted topic may stay uncompacted, regardless of min.cleanable.dirty.ratio. The active segment is also rolled after this time. If no new records arrive, the segment is rolled at the next retention check.'
  }),
  'max.decompressed.message.bytes': intKey({
    defaultValue: 2_147_483_639,
    min: 1,
    max: 2_147_483_639,
    brokerDefault: 'max.decompressed.message.bytes',
    doc: 'The maximum size of one record in a compressed batch, after decompression. The size of the whole batch is limited by gregor.memory.max.bytes. Records that are already stored are not affected.'
  }),
  'max.message.bytes': intKey({
    defaultValue: 1_048_588,
    min: 0,
    brokerDefault: 'message.max.bytes',
    doc: 'The maximum size of a record batch, after compression.'
  }),
  'message.timestamp.after.max.ms': longKey({
    defaultValue: 3_600_000,
    min: 0,
    brokerDefault: 'log.message.timestamp.after.max.ms',
    doc: "How far a producer's timestamp may be ahead of the broker's clock."
  }),
  'message.timestamp.before.max.ms': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    brokerDefault: 'log.message.timestamp.before.max.ms',
    doc: "How far a producer's timestamp may be behind the broker's clock."
  }),
  'message.timestamp.type': stringKey({
    defaultValue: 'CreateTime',
    allowed: ['CreateTime', 'LogAppendTime'],
    brokerDefault: 'log.message.timestamp.type',
    doc: "Whether records keep the producer's timestamp (CreateTime) or get the time of the append (LogAppendTime)."
  }),
  'min.cleanable.dirty.ratio': doubleKey({
    defaultValue: 0.5,
    min: 0,
    max: 1,
    brokerDefault: 'log.cleaner.min.cleanable.ratio',
    doc: 'A log is compacted when its dirty ratio exceeds this value. The dirty ratio is the fraction of the log that was written since the last compaction.'
  }),
  'min.compaction.lag.ms': longKey({
    defaultValue: 0,
    min: 0,
    brokerDefault: 'log.cleaner.min.compaction.lag.ms',
    doc: 'The minimum time that a record stays uncompacted. A segment is not compacted until its newest record is this old.'
  }),
  'min.insync.racks': intKey({
    defaultValue: 1,
    min: 1,
    own: true,
    brokerDefault: 'min.insync.racks',
    doc: 'How many sites must have an in-sync replica for writes with acks=all. The site is the part of broker.rack before the slash, or the whole rack. With a value of 2, acknowledged records survive the loss of a site.'
  }),
  'min.insync.replicas': intKey({
    defaultValue: 1,
    min: 1,
    brokerDefault: 'min.insync.replicas',
    doc: 'How many replicas, including the leader, must be in sync for writes with acks=all.'
  }),
  preallocate: booleanKey({
    defaultValue: false,
    brokerDefault: 'log.preallocate',
    ignored: true,
    doc: 'Accepted for compatibility, without effect: segment files grow as they are written.'
  }),
  'retention.bytes': longKey({
    defaultValue: -1,
    brokerDefault: 'log.retention.bytes',
    doc: 'The maximum size of a partition. When a partition exceeds this size, its oldest segments are deleted. -1 = no limit.'
  }),
  'retention.ms': longKey({
    defaultValue: 604_800_000,
    min: -1,
    brokerDefault: 'log.retention.ms',
    doc: 'How long records are kept. A segment is deleted when its newest record is older than this. -1 = no limit.'
  }),
  'segment.bytes': intKey({
    defaultValue: 1_073_741_824,
    min: 14,
    brokerDefault: 'log.segment.bytes',
    doc: 'The size at which a log rolls to a new segment.'
  }),
  'segment.index.bytes': intKey({
    defaultValue: 10_485_760,
    min: 4,
    brokerDefault: 'log.index.size.max.bytes',
    doc: "The maximum size of a segment's index. The segment is rolled when its index is full."
  }),
  'segment.jitter.ms': longKey({
    defaultValue: 0,
    min: 0,
    brokerDefault: 'log.roll.jitter.ms',
    ignored: true,
    doc: 'Accepted for compatibility, without effect: a segment is rolled on the first append after segment.ms.'
  }),
  'segment.ms': longKey({
    defaultValue: 604_800_000,
    min: 1,
    brokerDefault: 'log.roll.ms',
    doc: 'The age at which a log rolls to a new segment, even if the current one is not full.'
  }),
  'unclean.leader.election.enable': booleanKey({
    defaultValue: false,
    brokerDefault: 'unclean.leader.election.enable',
    doc: 'Whether a replica can become leader even though it may be missing acknowledged records. Such a replica is elected only when no other replica is available. Setting this to true favors availability over durability.'
  })
})

export type TopicKeyName = keyof typeof topicKeys

/** The typed values of a topic's config, by key: `config['min.insync.replicas']`. */
export type TopicConfigValues = ConfigValues<typeof topicKeys>

/** The config of a topic without overrides. */
export const defaultTopicConfig: TopicConfigValues = defaultValues(topicKeys)

/** Every config that a topic may have. */
export const allTopicKeys: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>(Object.entries(topicKeys))
