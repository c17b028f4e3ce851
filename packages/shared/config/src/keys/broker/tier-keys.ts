import { booleanKey, configKeys, intKey, longKey, optional, passwordKey, stringKey } from '../../config-key.ts'

const defaultOf = (topicKey: string, defaultValue: number, min: number): ReturnType<typeof longKey> =>
  longKey({ defaultValue, min, dynamic: true, doc: `The default of the topic config ${topicKey}.` })

const rate = (doc: string): ReturnType<typeof longKey> => longKey({ defaultValue: 2 ** 63, min: 1, dynamic: true, doc })

/** Tiered storage (KIP-405). */
export const tierKeys = configKeys({
  'remote.log.storage.system.enable': booleanKey({
    defaultValue: false,
    doc: 'Lets topics keep old segments in the bucket that gregor.tier.bucket names. Set it on all nodes, controllers included.'
  }),
  'gregor.tier.bucket': optional(
    stringKey({
      defaultValue: '',
      own: true,
      form: { pattern: /^\w[\w.-]*$/, words: 'the name of a bucket, without s3:// or a path' },
      doc: 'The bucket for old segments, in S3 or a store that speaks its protocol. It must exist.'
    })
  ),
  'gregor.tier.endpoint': optional(
    stringKey({
      defaultValue: '',
      own: true,
      form: {
        pattern: /^https?:\/\/[^\s/?#@]+\/?$/,
        words: 'a URL without a path, as in https://s3.eu-west-1.amazonaws.com'
      },
      doc: 'The URL of the store, without the bucket, as in https://s3.eu-west-1.amazonaws.com or http://localhost:8333.'
    })
  ),
  'gregor.tier.region': optional(
    stringKey({
      defaultValue: '',
      own: true,
      form: { pattern: /^[\w-]+$/, words: 'the name of a region, as in eu-west-1' },
      doc: 'The region for which requests are signed. Default: the one in the name of an endpoint of AWS, else us-east-1.'
    })
  ),
  'gregor.tier.prefix': stringKey({
    defaultValue: '',
    own: true,
    doc: 'The folder of this cluster in the bucket. Clusters that share a bucket need one each.'
  }),
  'gregor.tier.path.style': optional(
    booleanKey({
      defaultValue: true,
      own: true,
      doc: 'Whether the bucket is named in the path of URLs, and not before the host. Default: true, except at AWS.'
    })
  ),
  'gregor.tier.credentials': stringKey({
    defaultValue: 'keys',
    own: true,
    allowed: ['keys', 'web-identity', 'container', 'instance'],
    doc: 'Where the credentials for the bucket come from. keys: gregor.tier.access.key.id, else AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment. The others are roles of AWS: web-identity for a service account of Kubernetes, container for ECS and EKS Pod Identity, instance for EC2.'
  }),
  'gregor.tier.access.key.id': optional(
    stringKey({ defaultValue: '', own: true, doc: 'The access key for the bucket.' })
  ),
  'gregor.tier.secret.access.key': optional(
    passwordKey({ defaultValue: '', own: true, doc: 'The secret of gregor.tier.access.key.id.' })
  ),
  'gregor.tier.timeout.ms': intKey({
    defaultValue: 20_000,
    min: 100,
    own: true,
    doc: 'How long a request to the bucket may make no progress before it is tried again.'
  }),
  'gregor.tier.undelete.ms': longKey({
    defaultValue: 86_400_000,
    min: 0,
    own: true,
    dynamic: true,
    doc: 'How long the bucket keeps the objects of a deleted topic, for `gregor topics undelete`. 0 = they are deleted at once.'
  }),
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
    doc: 'The size of the cache on disk for records that are read from the bucket. Give it 32 MiB for each partition that is read at a time. Less than 8 MiB counts as 8 MiB.'
  }),
  'log.local.retention.ms': defaultOf('local.retention.ms', -2, -2),
  'log.local.retention.bytes': defaultOf('local.retention.bytes', -2, -2),
  'log.remote.copy.lag.ms': defaultOf('remote.copy.lag.ms', 0, -1),
  'log.remote.copy.lag.bytes': defaultOf('remote.copy.lag.bytes', -1, -1)
})
