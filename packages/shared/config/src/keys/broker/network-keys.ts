import { configKeys, intKey, longKey, stringKey } from '../../config-key.ts'

/** Kafka's Integer.MAX_VALUE: "no limit". */
const INT_MAX = 2 ** 31 - 1

/** Node needs 128 MiB; with less than that much again nothing would flow. */
const MEMORY_BYTES_MIN = 192 * 1024 * 1024

/** Connections of clients. */
export const networkKeys = configKeys({
  'socket.request.max.bytes': intKey({
    defaultValue: 104_857_600,
    min: 1,
    doc: 'The maximum size of a request. A larger one closes its connection.'
  }),
  'socket.listen.backlog.size': intKey({
    defaultValue: 50,
    min: 1,
    doc: 'How many connections may wait to be accepted; 4096 when it is not set.'
  }),
  'max.connections': intKey({
    defaultValue: INT_MAX,
    min: 0,
    dynamic: true,
    scope: 'listener',
    doc: 'The maximum number of client connections. When there are several listeners, it does not hold for that of inter.broker.listener.name, so that operators still get in. A listener can have a maximum of its own in addition, as listener.name.external.max.connections.'
  }),
  'max.connections.per.ip': intKey({
    defaultValue: INT_MAX,
    min: 0,
    dynamic: true,
    doc: 'The maximum number of connections from one address.'
  }),
  'max.connections.per.ip.overrides': stringKey({
    defaultValue: '',
    form: {
      pattern: /^$|^[\da-f.:]+:\d{1,9}(\s*,\s*[\da-f.:]+:\d{1,9})*$/i,
      words: 'addresses with their limits, as in 10.0.0.7:100,10.0.0.8:200'
    },
    dynamic: true,
    doc: 'Values of max.connections.per.ip for single addresses, each as address:count.'
  }),
  'max.connection.creation.rate': intKey({
    defaultValue: INT_MAX,
    min: 0,
    dynamic: true,
    scope: 'listener',
    doc: 'How many new connections per second are served. Others wait. A listener can have a rate of its own in addition.'
  }),
  'connections.max.idle.ms': longKey({
    defaultValue: 600_000,
    min: -1,
    doc: 'After how long an idle connection is closed. -1 = never.'
  }),
  'gregor.memory.max.bytes': longKey({
    defaultValue: 512 * 1024 * 1024,
    min: MEMORY_BYTES_MIN,
    own: true,
    doc: 'About how much memory the broker may use. When requests or responses have used their share, clients wait. With gregor.processes above 1, all processes of the host divide it; when not set, each has the default.'
  }),
  'queued.max.requests': intKey({
    defaultValue: 500,
    min: 1,
    doc: 'How many requests of one connection may be in progress before the broker stops reading from it.'
  }),
  'max.request.partition.size.limit': intKey({
    defaultValue: 2000,
    min: 1,
    doc: 'The maximum number of partitions in a response to DescribeTopicPartitions.'
  }),
  'request.timeout.ms': intKey({
    defaultValue: 30_000,
    min: 1,
    doc: 'How long a request to another node may take, including retries. A client connection that blocks others for this long is closed.'
  })
})
