import { booleanKey, configKeys, intKey, longKey, optional, passwordKey, stringKey } from '../../config-key.ts'

const defaultOf = (topicKey: string, defaultValue: number, min: number): ReturnType<typeof longKey> =>
  longKey({ defaultValue, min, dynamic: true, doc: `The default for the topic config ${topicKey}.` })

const rate = (doc: string): ReturnType<typeof longKey> => longKey({ defaultValue: 2 ** 63, min: 1, dynamic: true, doc })

/** Tiered storage (KIP-405). */
export const tierKeys = configKeys({
  'remote.log.storage.system.enable': booleanKey({
    defaultValue: false,
    doc: 'Allows topics to keep old segments in the bucket that gregor.tier.bucket specifies. Set this key on all nodes, including controllers.'
  }),
  'gregor.tier.bucket': optional(
    stringKey({
      defaultValue: '',
      own: true,
      form: { pattern: /^\w[\w.-]*$/, words: 'the name of a bucket, without s3:// or a path' },
      doc: 'The bucket for old segments, in S3 or an S3-compatible store. It must already exist.'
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
      doc: 'The URL of the object store, without the bucket, as in https://s3.eu-west-1.amazonaws.com or http://localhost:8333.'
    })
  ),
  'gregor.tier.region': optional(
    stringKey({
      defaultValue: '',
      own: true,
      form: { pattern: /^[\w-]+$/, words: 'the name of a region, as in eu-west-1' },
      doc: 'The region used to sign requests. For an AWS endpoint, the default is the region in its host name. Otherwise, the default is us-east-1.'
    })
  ),
  'gregor.tier.prefix': stringKey({
    defaultValue: '',
    own: true,
    doc: "This cluster's key prefix in the bucket. Clusters that share a bucket must use different prefixes."
  }),
  'gregor.tier.path.style': optional(
    booleanKey({
      defaultValue: true,
      own: true,
      doc: 'Whether the bucket name goes in the URL path instead of the host name. Defaults to true, except on AWS.'
    })
  ),
  'gregor.tier.credentials': stringKey({
    defaultValue: 'keys',
    own: true,
    allowed: ['keys', 'web-identity', 'container', 'instance'],
    doc: 'The source of the credentials for the bucket. With "keys", the broker uses gregor.tier.access.key.id if it is set. Otherwise, it uses the environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. The other values select an AWS role: "web-identity" for a Kubernetes service account, "container" for ECS and EKS Pod Identity, and "instance" for EC2.'
  }),
  'gregor.tier.access.key.id': optional(
    stringKey({ defaultValue: '', own: true, doc: 'The access key for the bucket.' })
  ),
  'gregor.tier.secret.access.key': optional(
    passwordKey({ defaultValue: '', own: true, doc: 'The secret key for gregor.tier.access.key.id.' })
  ),
  'gregor.tier.timeout.ms': intKey({
    defaultValue: 20_000,
    min: 100,
    own: true,
    doc: 'How long a request to the bucket may stall before it is retried.'
  }),
  'gregor.tier.undelete.ms': longKey({
    defaultValue: 86_400_000,
    min: 0,
    own: true,
    dynamic: true,
    doc: "How long a deleted topic's objects stay in the bucket. During this time, `gregor topics undelete` can restore the topic. 0 = delete the objects immediately."
  }),
  'remote.log.manager.task.interval.ms': longKey({
    defaultValue: 30_000,
    min: 1,
    doc: 'How often leaders check for segments to upload and objects to delete.'
  }),
  'remote.log.manager.copy.max.bytes.per.second': rate('The maximum rate at which this broker uploads to the bucket.'),
  'remote.log.manager.fetch.max.bytes.per.second': rate(
    'The maximum rate at which this broker reads from the bucket. Consumers get empty responses while reads are throttled.'
  ),
  'remote.fetch.max.wait.ms': intKey({
    defaultValue: 500,
    min: 1,
    dynamic: true,
    doc: 'How long a fetch waits for records from the bucket when there are no other records to return. This applies even if the request specifies a shorter wait.'
  }),
  'remote.list.offsets.request.timeout.ms': longKey({
    defaultValue: 30_000,
    min: 1,
    dynamic: true,
    doc: 'How long an offset lookup by timestamp waits for the bucket.'
  }),
  'remote.log.index.file.cache.total.size.bytes': longKey({
    defaultValue: 1_073_741_824,
    min: 1,
    dynamic: true,
    doc: 'The size of the disk cache for records that are read from the bucket. Allow 32 MiB for each partition that is being read at the same time. The effective minimum is 8 MiB.'
  }),
  'log.local.retention.ms': defaultOf('local.retention.ms', -2, -2),
  'log.local.retention.bytes': defaultOf('local.retention.bytes', -2, -2),
  'log.remote.copy.lag.ms': defaultOf('remote.copy.lag.ms', 0, -1),
  'log.remote.copy.lag.bytes': defaultOf('remote.copy.lag.bytes', -1, -1)
})
