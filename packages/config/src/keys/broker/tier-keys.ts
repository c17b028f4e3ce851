import { configKeys, intKey, longKey } from '../../config-key.ts'

const defaultOf = (topicKey: string, defaultValue: number, min: number): ReturnType<typeof longKey> =>
  longKey({ defaultValue, min, dynamic: true, doc: `The default of the topic config ${topicKey}.` })

const rate = (doc: string): ReturnType<typeof longKey> => longKey({ defaultValue: 2 ** 63, min: 1, dynamic: true, doc })

/** Tiered storage (KIP-405). */
export const tierKeys = configKeys({
  'remote.log.manager.task.interval.ms': longKey({
    defaultValue: 30_000,
    min: 1,
    doc: 'How often leaders look for segments to upload, and for objects to delete.'
  }),
  'remote.log.manager.copy.max.bytes.per.second': rate('How fast this broker uploads to the bucket.'),
  'remote.log.manager.fetch.max.bytes.per.second': rate(
    'How fast this broker reads from the bucket. Consumers get empty answers meanwhile.'
  ),
  'remote.fetch.max.wait.ms': intKey({
    defaultValue: 500,
    min: 1,
    dynamic: true,
    doc: 'How long a fetch that has no other records waits for the bucket, even if it asks for less.'
  }),
  'remote.list.offsets.request.timeout.ms': longKey({
    defaultValue: 30_000,
    min: 1,
    dynamic: true,
    doc: 'How long a look-up by time waits for the bucket.'
  }),
  'remote.log.index.file.cache.total.size.bytes': longKey({
    defaultValue: 1_073_741_824,
    min: 1,
    dynamic: true,
    doc: 'The size of the cache on disk for records that are read from the bucket. Each reader needs 8 MiB of it at least.'
  }),
  'log.local.retention.ms': defaultOf('local.retention.ms', -2, -2),
  'log.local.retention.bytes': defaultOf('local.retention.bytes', -2, -2),
  'log.remote.copy.lag.ms': defaultOf('remote.copy.lag.ms', 0, -1),
  'log.remote.copy.lag.bytes': defaultOf('remote.copy.lag.bytes', -1, -1)
})
