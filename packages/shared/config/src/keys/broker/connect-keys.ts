import { configKeys, intKey, listKey, stringKey } from '../../config-key.ts'

export const connectKeys = configKeys({
  'connect.port': intKey({
    defaultValue: -1,
    min: -1,
    max: 65_535,
    own: true,
    doc: "An additional port for clients that expect Kafka Connect's REST API at the root of 8083. The admin port serves the same API under /connect. -1 = none."
  }),
  'connect.secrets.dir': stringKey({
    defaultValue: '',
    own: true,
    doc: 'The directory for secret files. Connector configs can refer to these files with ${file:PATH:KEY}. Empty = none.'
  }),
  'connect.allowed.hosts': listKey({
    defaultValue: [],
    own: true,
    doc: "The host names and networks to which connectors may connect. Empty = all except link-local and metadata addresses, the cluster's own ports, and loopback addresses unless the broker listens only there."
  }),
  'connect.file.roots': listKey({
    defaultValue: [],
    own: true,
    doc: 'The local directories in which connectors may read and write files. Empty = none.'
  })
})
