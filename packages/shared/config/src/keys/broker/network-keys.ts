import { configKeys, intKey, longKey, stringKey, INT_MAX } from '../../config-key.ts'

/** Node.js itself needs 128 MiB, and the broker needs additional memory for its buffers. */
const MEMORY_BYTES_MIN = 192 * 1024 * 1024

export const networkKeys = configKeys({
  'socket.request.max.bytes': intKey({
    defaultValue: 104_857_600,
    min: 1,
    doc: 'The maximum size of a request. The broker closes a connection that sends a larger request.'
  }),
  'socket.listen.backlog.size': intKey({
    defaultValue: 50,
    min: 1,
    doc: 'How many connections may wait to be accepted. If this config is not set, the effective value is 4096.'
  }),
  'max.connections': intKey({
    defaultValue: INT_MAX,
    min: 0,
    dynamic: true,
    scope: 'listener',
    doc: 'The maximum number of client connections. If there are several listeners, the listener named by inter.broker.listener.name is exempt so that operators can still connect. A listener can also have its own limit, such as listener.name.external.max.connections.'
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
    doc: 'Per-address overrides of max.connections.per.ip, each as address:count.'
  }),
  'max.connection.creation.rate': intKey({
    defaultValue: INT_MAX,
    min: 0,
    dynamic: true,
    scope: 'listener',
    doc: 'The maximum number of new connections per second. Further connections are delayed. A listener can also have its own limit.'
  }),
  'connections.max.idle.ms': longKey({
    defaultValue: 600_000,
    min: -1,
    doc: 'How long a connection may be idle before it is closed. -1 = never.'
  }),
  'gregor.memory.max.bytes': longKey({
    defaultValue: 512 * 1024 * 1024,
    min: MEMORY_BYTES_MIN,
    own: true,
    doc: "The approximate memory limit of the broker. Clients must wait when the memory for requests or responses is used up. If gregor.processes is above 1, the value is divided among the host's processes. If this key is not set, each process gets the default."
  }),
  'queued.max.requests': intKey({
    defaultValue: 500,
    min: 1,
    doc: 'How many requests may be in flight on one connection before the broker stops reading from it.'
  }),
  'max.request.partition.size.limit': intKey({
    defaultValue: 2000,
    min: 1,
    doc: 'The maximum number of partitions in a response to DescribeTopicPartitions.'
  }),
  'request.timeout.ms': intKey({
    defaultValue: 30_000,
    min: 1,
    doc: 'How long a request to another node may take, including retries. The broker also closes any client connection that blocks other connections for this long.'
  })
})
