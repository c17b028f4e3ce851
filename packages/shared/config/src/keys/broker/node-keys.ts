import { booleanKey, configKeys, intKey, listKey, longKey, optional, stringKey } from '../../config-key.ts'
import { securityProtocols } from '../../security-protocol.ts'

export const PROCESSES_MAX = 100

export const nodeKeys = configKeys({
  'process.roles': listKey({
    defaultValue: [],
    allowed: ['broker', 'controller'],
    doc: 'The roles of this node. With "broker,controller", the node serves clients and votes in the metadata quorum. With "controller", it only votes. With "broker", it only serves clients. Required.'
  }),
  'node.id': intKey({
    defaultValue: -1,
    min: -1,
    doc: 'The id of this node, unique in the cluster. Required.'
  }),
  'broker.id': intKey({
    defaultValue: -1,
    min: -1,
    doc: 'The older name of node.id. Used when node.id is not set.'
  }),
  'gregor.processes': intKey({
    defaultValue: 1,
    min: 1,
    max: PROCESSES_MAX,
    own: true,
    doc: 'The number of broker processes that `gregor server` starts on this host, up to one per core. The first process is the node that this file configures. Each additional process gets the next node id and the next port numbers, and keeps its data in brokers/ID inside the log dirs. `gregor server --check` lists the processes.'
  }),
  'gregor.processes.id.step': intKey({
    defaultValue: 1,
    min: 1,
    max: 1_000_000,
    own: true,
    doc: 'The difference between the node ids of consecutive processes on the same host. With a value of 100, the processes of node 2 have the ids 2, 102, 202 and so on. Data is tied to an id, so set this key once, before you raise gregor.processes.'
  }),
  'broker.rack': optional(
    stringKey({
      defaultValue: '',
      doc: 'The rack, zone or host of this broker. Gregor spreads the replicas of a partition across racks. If the value has the form site/zone, replicas are spread across sites first. If gregor.processes is above 1, the rack defaults to the advertised host.'
    })
  ),
  listeners: listKey({
    defaultValue: ['PLAINTEXT://:9092'],
    doc: 'The addresses to listen on, each as NAME://host:port. If the host is omitted, the listener accepts IPv4 and IPv6 on all interfaces.'
  }),
  'advertised.listeners': optional(
    listKey({
      defaultValue: [],
      doc: 'The addresses that clients connect to. Defaults to `listeners`, excluding those named in controller.listener.names.'
    })
  ),
  'listener.security.protocol.map': stringKey({
    defaultValue: 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL',
    doc: 'The security protocol of each listener, as NAME:PROTOCOL pairs. Every listener must be included. The first listener in controller.listener.names may be omitted only if all listeners are PLAINTEXT.'
  }),
  'controller.listener.names': listKey({
    defaultValue: [],
    doc: "The listeners that other nodes connect to. The first one is this node's gRPC port. If none of these names appears in `listeners`, the gRPC port is the client port plus 10000."
  }),
  'inter.broker.listener.name': optional(
    stringKey({
      defaultValue: '',
      doc: "The client listener that determines this node's gRPC address when `listeners` has no controller listener. The gRPC address has the same host as that listener, and its port number is 10000 higher."
    })
  ),
  'security.inter.broker.protocol': stringKey({
    defaultValue: 'PLAINTEXT',
    allowed: securityProtocols,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: brokers communicate over gRPC, on the port of the listener in controller.listener.names.'
  }),
  'log.dir': listKey({
    defaultValue: ['/tmp/kafka-logs'],
    doc: 'The data directory. Used when log.dirs is not set.'
  }),
  'log.dirs': optional(listKey({ defaultValue: [], doc: 'The data directories, separated by commas.' })),
  'metadata.log.dir': optional(
    stringKey({
      defaultValue: '',
      doc: 'The directory for the metadata log. Defaults to the first directory in log.dirs.'
    })
  ),
  'admin.listener': stringKey({
    defaultValue: '127.0.0.1',
    own: true,
    doc: 'The address of the admin server, which serves metrics, health checks, the console, the HTTP interface and the schema registry. Empty or 0.0.0.0 = all interfaces, over IPv4 and IPv6.'
  }),
  'admin.port': optional(
    intKey({
      defaultValue: 0,
      min: -1,
      max: 65_535,
      own: true,
      doc: "The port of the admin server. 0 = any free port, -1 = no admin server. Defaults to 9644 for the first node in controller.quorum.voters, 9645 for the next, and so on. On a node that is not in that list, the default is the last voter's port plus one."
    })
  ),
  'schema.registry.port': intKey({
    defaultValue: -1,
    min: -1,
    max: 65_535,
    own: true,
    doc: 'An additional port for the admin server, intended for clients that expect a schema registry on 8081. This port serves all paths except /metrics. -1 = none.'
  }),
  'rest.port': intKey({
    defaultValue: -1,
    min: -1,
    max: 65_535,
    own: true,
    doc: 'An additional port for the admin server, intended for clients that expect a REST proxy on 8082. This port serves all paths except /metrics. -1 = none.'
  }),
  'http.enable': booleanKey({
    defaultValue: true,
    own: true,
    doc: 'Whether the admin server serves the console, the HTTP interface and the schema registry. Metrics and health checks are always served.'
  }),
  'http.listener.names': listKey({
    defaultValue: [],
    own: true,
    doc: 'The admin server applies the authentication and TLS settings of these listeners to its HTTP clients. If the list is empty, the admin server uses the settings of the strictest listeners. If the listeners do not require a login, the admin port accepts only clients on the same host.'
  }),
  'console.hosts': listKey({
    defaultValue: [],
    own: true,
    doc: 'Additional host names under which the console, the HTTP interface and the schema registry may be reached. IP addresses, localhost and the hosts in advertised.listeners always work.'
  }),
  'console.read.only': booleanKey({
    defaultValue: false,
    own: true,
    doc: 'Whether the console and the admin API (/admin/v1) reject all changes. The other HTTP routes, the schema registry, Kafka clients and the gregor command are not affected.'
  }),
  'gregor.tables.max.bytes': longKey({
    defaultValue: 4 * 1024 ** 3,
    min: 1024 ** 2,
    own: true,
    doc: 'The disk space that this broker may use for the compacted topics that it serves by key (/v1/tables). If a topic does not fit, lookups in that topic fail.'
  }),
  'sql.query.max.bytes': longKey({
    defaultValue: 1024 ** 3,
    min: 1024 ** 2,
    own: true,
    doc: 'How many bytes of record batches one SQL query may read. Its temporary files may be twice this size.'
  }),
  'sql.query.memory.max.bytes': longKey({
    defaultValue: 512 * 1024 ** 2,
    min: 256 * 1024 ** 2,
    own: true,
    doc: 'The memory that the process of one SQL query may use. It is not part of gregor.memory.max.bytes.'
  }),
  'sql.query.timeout.ms': intKey({
    defaultValue: 60_000,
    min: 1000,
    own: true,
    doc: 'How long one SQL query may run, including the time that its client takes to receive the result.'
  }),
  'sql.max.followed.queries': intKey({
    defaultValue: 4,
    min: 0,
    own: true,
    doc: 'How many SQL queries with follow=true this broker runs at the same time. Each has a process of its own.'
  }),
  'sql.state.max.bytes': longKey({
    defaultValue: 1024 ** 3,
    min: 1024,
    own: true,
    doc: 'How large the state that one continuous query keeps in memory may grow. The query stops when it reaches this size.'
  }),
  'sql.state.disk.max.bytes': longKey({
    defaultValue: 16 * 1024 ** 3,
    min: 1024,
    own: true,
    doc: 'How large the state that one view keeps on disk may grow: its past windows, and the records that its joins retain. The view stops when it reaches this size.'
  }),
  'sql.max.concurrent.queries': intKey({
    defaultValue: 2,
    min: 1,
    own: true,
    doc: 'How many SQL queries this broker runs at the same time. An additional query waits up to 5 seconds for a free slot, and otherwise fails. Continuous queries do not count.'
  }),
  'metrics.partitions.max': intKey({
    defaultValue: 1_000,
    min: 0,
    own: true,
    doc: 'The maximum number of partitions for which this broker exports per-partition metrics. The remaining partitions are counted in gregor_log_partitions_without_series.'
  }),
  'metrics.client.series.max': intKey({
    defaultValue: 10_000,
    min: 0,
    own: true,
    doc: 'The maximum number of client metric series (KIP-714) that this broker exports. Data points that are dropped because of this limit are counted in gregor_telemetry_dropped_total.'
  }),
  'telemetry.max.bytes': intKey({
    defaultValue: 1_048_576,
    min: 1,
    doc: 'The maximum compressed size of the metrics that a client may push in one request (KIP-714).'
  }),
  'stopped.process.kill.ms': intKey({
    defaultValue: 1_000,
    min: 0,
    own: true,
    doc: 'How long a broker process may be suspended (SIGSTOP) before its watchdog kills it. Once the process is killed, clients switch to the new leaders immediately. 0 = never.'
  })
})
