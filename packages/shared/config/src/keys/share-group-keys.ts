import { booleanKey, configKeys, type ConfigValues, intKey, listKey, stringKey } from '../config-key.ts'

/** The share group settings that are bounded by the broker's `group.share.min.…` and `group.share.max.…` configs. */
export const limitedShareSettings = [
  'session.timeout.ms',
  'heartbeat.interval.ms',
  'record.lock.duration.ms',
  'delivery.count.limit',
  'partition.max.record.locks'
] as const

function limited(name: (typeof limitedShareSettings)[number], defaultValue: number, doc: string) {
  const limits = `The limits are group.share.min.${name} and group.share.max.${name}.`
  return intKey({ defaultValue, min: 1, brokerDefault: `group.share.${name}`, doc: `${doc} ${limits}` })
}

/** Per-group configs for share groups (KIP-932). */
export const shareGroupKeys = configKeys({
  'share.auto.offset.reset': stringKey({
    defaultValue: 'latest',
    form: {
      pattern:
        /^(?:earliest|latest|by_duration:[Pp](?=.*\d)(?:\d+[Dd])?(?:[Tt](?=\d)(?:\d+[Hh])?(?:\d+[Mm])?(?:\d+(?:[.,]\d{1,9})?[Ss])?)?)$/,
      words: 'earliest, latest, or by_duration:DURATION, with a duration such as PT1H or P2D'
    },
    doc: 'Where a share group starts in a partition that it has never read.'
  }),
  'share.isolation.level': stringKey({
    defaultValue: 'read_uncommitted',
    allowed: ['read_committed', 'read_uncommitted'],
    doc: 'With read_committed, a share group receives the records of a transaction only after the transaction has committed.'
  }),
  'share.session.timeout.ms': limited(
    'session.timeout.ms',
    45_000,
    'How long a member may go without a heartbeat before it is removed.'
  ),
  'share.heartbeat.interval.ms': limited('heartbeat.interval.ms', 5000, 'How often members send heartbeats.'),
  'share.assignment': stringKey({
    defaultValue: 'simple',
    allowed: ['simple', 'all'],
    own: true,
    doc: 'With "simple", the partitions are divided among the members, as in Kafka. With "all", each member reads all partitions of its topics, so an idle member gets work while others are slow or dead. Setting share.topic.priority implies "all".'
  }),
  'share.assignment.interval.ms': intKey({
    defaultValue: 1000,
    min: 0,
    brokerDefault: 'group.share.assignment.interval.ms',
    ignored: true,
    doc: 'Accepted for compatibility, without effect: a new assignment is computed as soon as it is needed.'
  }),
  'share.record.lock.duration.ms': limited(
    'record.lock.duration.ms',
    30_000,
    'How long a member holds the lock on a record.'
  ),
  'share.delivery.count.limit': limited(
    'delivery.count.limit',
    5,
    'The maximum number of times that a record is delivered.'
  ),
  'share.partition.max.record.locks': limited(
    'partition.max.record.locks',
    2000,
    'The maximum number of records per partition that members can have locked at the same time.'
  ),
  'share.renew.acknowledge.enable': booleanKey({
    defaultValue: true,
    doc: 'Whether members may renew their locks (KIP-1222).'
  }),
  'share.ordering': stringKey({
    defaultValue: 'none',
    allowed: ['none', 'key'],
    own: true,
    doc: 'With "key", a record is delivered only after all earlier records with the same key in its partition have been completed.'
  }),
  'share.release.backoff.mode': stringKey({
    defaultValue: 'none',
    allowed: ['none', 'fixed', 'linear', 'exponential'],
    own: true,
    doc: 'How the backoff before a redelivery grows with the delivery count. The backoff has 20% jitter and starts when a record is released or its lock expires.'
  }),
  'share.release.backoff.ms': intKey({
    defaultValue: 1000,
    min: 1,
    own: true,
    doc: 'The backoff before the first redelivery.'
  }),
  'share.release.backoff.max.ms': intKey({
    defaultValue: 60_000,
    min: 1,
    own: true,
    doc: 'The maximum backoff before a redelivery.'
  }),
  'share.time.headers.enable': booleanKey({
    defaultValue: true,
    own: true,
    doc: 'Whether the group honors the deliver-at and expires-at headers. The broker decompresses batches only if this is true or share.ordering is used.'
  }),
  'share.skip.deleted.records': booleanKey({
    defaultValue: true,
    own: true,
    doc: "Whether the group skips records that were deleted before it processed them. If false, a fetch that reaches such a record fails with OFFSET_OUT_OF_RANGE until the group's offset is changed."
  }),
  'share.topic.priority': listKey({
    defaultValue: [],
    own: true,
    doc: 'The topics whose records are delivered first, listed from highest to lowest priority. To keep any topic from starving, every tenth response uses the reverse order.'
  }),
  'errors.deadletterqueue.topic.name': stringKey({
    defaultValue: '',
    form: { pattern: /^(?!__)[\w.-]{0,249}$/, words: 'the name of a topic that does not start with __' },
    doc: 'The dead-letter topic (KIP-1191). It receives records that were rejected, that expired, or that reached the delivery limit. The topic must have errors.deadletterqueue.group.enable=true. If no topic is set, such records are dropped.'
  }),
  'errors.deadletterqueue.copy.record.enable': booleanKey({
    defaultValue: false,
    doc: 'Whether a dead letter includes the key, value and headers of the original record. If false, it contains only the location of that record.'
  })
})

export type ShareGroupConfig = ConfigValues<typeof shareGroupKeys>
