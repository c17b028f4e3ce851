import {
  booleanKey,
  configKeys,
  doubleKey,
  intKey,
  listKey,
  longKey,
  optional,
  stringKey,
  LONG_MAX
} from '../../config-key.ts'

/** To avoid flapping, appends resume only when the free space exceeds the reserve by this percentage. */
export const RESUME_MARGIN_PERCENT = 10

/** Configs for this broker's log storage, and the broker-level defaults of topic configs. */
export const logKeys = configKeys({
  'compression.type': stringKey({
    defaultValue: 'producer',
    allowed: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    dynamic: true,
    doc: 'The default for the topic config compression.type.'
  }),
  'compression.gzip.level': intKey({
    defaultValue: -1,
    min: 1,
    max: 9,
    also: -1,
    dynamic: true,
    doc: 'The default for the topic config compression.gzip.level.'
  }),
  'compression.lz4.level': intKey({
    defaultValue: 9,
    min: 1,
    max: 17,
    dynamic: true,
    doc: 'The default for the topic config compression.lz4.level.'
  }),
  'compression.zstd.level': intKey({
    defaultValue: 3,
    min: -131_072,
    max: 22,
    dynamic: true,
    doc: 'The default for the topic config compression.zstd.level.'
  }),
  'cordoned.log.dirs': listKey({
    defaultValue: [],
    dynamic: true,
    doc: 'A comma-separated list of log dirs that receive no new replicas, or * for all log dirs. Existing replicas stay and are still served. A broker whose log dirs are all cordoned gets new replicas only through an explicit assignment.'
  }),
  'flush.before.ack': booleanKey({
    defaultValue: true,
    dynamic: true,
    own: true,
    doc: 'The default for the topic config flush.before.ack.'
  }),
  'log.cleanup.policy': listKey({
    defaultValue: ['delete'],
    allowed: ['compact', 'delete'],
    dynamic: true,
    doc: 'The default for the topic config cleanup.policy.'
  }),
  'log.cleaner.enable': booleanKey({
    defaultValue: true,
    doc: 'Whether this broker compacts logs. If false, compacted topics grow without limit, including the internal topics for consumer offsets and transactions.'
  }),
  'log.cleaner.backoff.ms': longKey({
    defaultValue: 15_000,
    min: 0,
    dynamic: true,
    doc: 'How often the broker looks for logs to compact. The effective minimum is 100 ms. A log is checked only if it has rolled a segment or reached a compaction deadline.'
  }),
  'log.cleaner.dedupe.buffer.size': longKey({
    defaultValue: 134_217_728,
    dynamic: true,
    doc: "How many bytes of memory compaction may use for keys. Each key takes 16 bytes. The effective value is at least 1 MiB and at most an eighth of gregor.memory.max.bytes. If a log's new keys do not fit in this memory, the log is compacted in several passes."
  }),
  'log.cleaner.io.max.bytes.per.second': doubleKey({
    defaultValue: Number.MAX_VALUE,
    min: 0,
    dynamic: true,
    doc: 'The maximum rate at which compaction reads and writes.'
  }),
  'log.cleaner.delete.retention.ms': longKey({
    defaultValue: 86_400_000,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config delete.retention.ms.'
  }),
  'log.cleaner.max.compaction.lag.ms': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    dynamic: true,
    doc: 'The default for the topic config max.compaction.lag.ms.'
  }),
  'log.cleaner.min.cleanable.ratio': doubleKey({
    defaultValue: 0.5,
    min: 0,
    max: 1,
    dynamic: true,
    doc: 'The default for the topic config min.cleanable.dirty.ratio.'
  }),
  'log.cleaner.min.compaction.lag.ms': longKey({
    defaultValue: 0,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config min.compaction.lag.ms.'
  }),
  'log.flush.interval.messages': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    dynamic: true,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: flush.before.ack decides when records are flushed.'
  }),
  'log.flush.interval.ms': optional(
    longKey({
      defaultValue: 0,
      dynamic: true,
      ignored: true,
      doc: 'Accepted for compatibility, without effect: flush.before.ack decides when records are flushed.'
    })
  ),
  'log.flush.scheduler.interval.ms': longKey({
    defaultValue: LONG_MAX,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: flush.before.ack decides when records are flushed.'
  }),
  'log.flush.offset.checkpoint.interval.ms': intKey({
    defaultValue: 60_000,
    min: 0,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: recovery needs no periodic checkpoint of flushed offsets.'
  }),
  'log.flush.start.offset.checkpoint.interval.ms': intKey({
    defaultValue: 60_000,
    min: 0,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: a log start offset is stored as soon as it changes.'
  }),
  'log.index.interval.bytes': intKey({
    defaultValue: 4096,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config index.interval.bytes.'
  }),
  'log.index.size.max.bytes': intKey({
    defaultValue: 10_485_760,
    min: 4,
    dynamic: true,
    doc: 'The default for the topic config segment.index.bytes.'
  }),
  'log.journal.file.bytes': longKey({
    defaultValue: 33_554_432,
    min: 1024,
    max: 68_719_476_736,
    own: true,
    doc: 'The size at which the journal rolls to a new file. Crash recovery reads the entire journal, so larger files slow down recovery.'
  }),
  'log.journal.partitions.min': intKey({
    defaultValue: 1,
    min: 0,
    own: true,
    doc: 'If at least this many partitions in a log dir have records to flush, the broker makes the records durable with a single write to a shared journal. Otherwise, it syncs each file separately. 0 = no journal.'
  }),
  'log.message.timestamp.after.max.ms': longKey({
    defaultValue: 3_600_000,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config message.timestamp.after.max.ms.'
  }),
  'log.message.timestamp.before.max.ms': longKey({
    defaultValue: LONG_MAX,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config message.timestamp.before.max.ms.'
  }),
  'log.message.timestamp.type': stringKey({
    defaultValue: 'CreateTime',
    allowed: ['CreateTime', 'LogAppendTime'],
    dynamic: true,
    doc: 'The default for the topic config message.timestamp.type.'
  }),
  'log.preallocate': booleanKey({
    defaultValue: false,
    dynamic: true,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: segment files grow as they are written.'
  }),
  'log.dir.reserved.bytes': longKey({
    defaultValue: 268_435_456,
    min: 0,
    own: true,
    doc: `How much space to keep free on the disk of each log dir. If less space is free, the broker rejects records from producers (KAFKA_STORAGE_ERROR) until the free space is ${RESUME_MARGIN_PERCENT}% above this value. Reads, deletes, retention, compaction and restarts still work unless the disk is completely full. Followers may use half of the reserved space, and coordinators three quarters. 0 = none.`
  }),
  'log.retention.bytes': longKey({
    defaultValue: -1,
    dynamic: true,
    doc: 'The default for the topic config retention.bytes.'
  }),
  'log.retention.check.interval.ms': longKey({
    defaultValue: 300_000,
    min: 1,
    doc: 'How often old segments are deleted. The first check runs one interval after the start, or sooner if disk space is low.'
  }),
  'log.retention.hours': intKey({
    defaultValue: 168,
    min: -1,
    doc: 'The default for the topic config retention.ms, in hours. Used when log.retention.ms and log.retention.minutes are not set.'
  }),
  'log.retention.minutes': optional(
    intKey({
      defaultValue: 0,
      min: -1,
      doc: 'The default for the topic config retention.ms, in minutes. Used when log.retention.ms is not set.'
    })
  ),
  'log.retention.ms': optional(
    longKey({
      defaultValue: 0,
      min: -1,
      dynamic: true,
      doc: 'The default for the topic config retention.ms.'
    })
  ),
  'log.roll.hours': intKey({
    defaultValue: 168,
    min: 1,
    doc: 'The default for the topic config segment.ms, in hours. Used when log.roll.ms is not set.'
  }),
  'log.roll.ms': optional(
    longKey({
      defaultValue: 0,
      min: 1,
      dynamic: true,
      doc: 'The default for the topic config segment.ms.'
    })
  ),
  'log.roll.jitter.hours': intKey({
    defaultValue: 0,
    min: 0,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: a segment is rolled on the first append after segment.ms.'
  }),
  'log.roll.jitter.ms': optional(
    longKey({
      defaultValue: 0,
      min: 0,
      dynamic: true,
      ignored: true,
      doc: 'Accepted for compatibility, without effect: a segment is rolled on the first append after segment.ms.'
    })
  ),
  'log.scrub.bytes.per.second': longKey({
    defaultValue: 1_048_576,
    min: 0,
    own: true,
    doc: 'The maximum rate at which the scrubber reads each log dir. The scrubber verifies the checksums of all records, pauses for a day, and starts again. This allows damage to be repaired while another replica is still intact. 0 = no scrubbing, and the records that consumers read are not verified either.'
  }),
  'log.segment.bytes': intKey({
    defaultValue: 1_073_741_824,
    min: 14,
    dynamic: true,
    doc: 'The default for the topic config segment.bytes.'
  }),
  'log.segment.delete.delay.ms': longKey({
    defaultValue: 60_000,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config file.delete.delay.ms.'
  }),
  'max.decompressed.message.bytes': intKey({
    defaultValue: 2_147_483_639,
    min: 1,
    max: 2_147_483_639,
    dynamic: true,
    doc: 'The default for the topic config max.decompressed.message.bytes.'
  }),
  'message.max.bytes': intKey({
    defaultValue: 1_048_588,
    min: 0,
    dynamic: true,
    doc: 'The default for the topic config max.message.bytes.'
  }),
  'replica.alter.log.dirs.io.max.bytes.per.second': longKey({
    defaultValue: LONG_MAX,
    min: 1,
    dynamic: true,
    doc: 'The maximum rate at which the broker copies replicas between its log dirs.'
  }),
  'producer.id.expiration.ms': intKey({
    defaultValue: 86_400_000,
    min: 1,
    dynamic: true,
    doc: 'How long a partition remembers an idempotent producer that has stopped writing.'
  }),
  'producer.id.expiration.check.interval.ms': intKey({
    defaultValue: 600_000,
    min: 1,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: expired producers are detected on demand.'
  })
})
