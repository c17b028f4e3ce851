import { configKeys, intKey, listKey, stringKey } from '../../config-key.ts'

export const connectKeys = configKeys({
  'connect.port': intKey({
    defaultValue: -1,
    min: -1,
    max: 65_535,
    own: true,
    doc: "An additional port for clients that expect Kafka Connect's REST API at the root path on port 8083. The admin port serves the same API under /connect. -1 = none."
  }),
  'connect.secrets.dir': stringKey({
    defaultValue: '',
    own: true,
    doc: 'The directory for secret files. Connector configs can refer to these files with ${file:PATH:KEY}. Empty = none.'
  }),
  'connect.allowed.hosts': listKey({
    defaultValue: [],
    own: true,
    doc: "The host names and networks to which connectors may connect. Empty = all except link-local, metadata and loopback addresses, and the cluster's own ports. Loopback is allowed if the broker itself listens only on loopback."
  }),
  'connect.s3.credentials': stringKey({
    defaultValue: 'none',
    own: true,
    allowed: ['none', 'keys', 'web-identity', 'container', 'instance'],
    doc: 'The AWS credentials of this broker that S3 sinks without an access key may use. Everybody who may create a connector can then write with them, and assume the roles that they can assume. With "keys", they are AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment. The other values select a role, as in gregor.tier.credentials.'
  }),
  'connect.file.roots': listKey({
    defaultValue: [],
    own: true,
    doc: 'The local directories in which connectors may read and write files. Empty = none.'
  })
})
