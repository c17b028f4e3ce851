import { booleanKey, configKeys, intKey, listKey, optional, stringKey } from '../../config-key.ts'
import { securityProtocols } from '../../security-protocol.ts'

/** As many cores as a host may have. */
export const PROCESSES_MAX = 100

/** Who a node is, where it listens and where its data is. */
export const nodeKeys = configKeys({
  'process.roles': listKey({
    defaultValue: [],
    allowed: ['broker', 'controller'],
    doc: 'What this node does: broker,controller for both; controller for a voter that serves no clients; broker for a node that does not vote. Required.'
  }),
  'node.id': intKey({
    defaultValue: -1,
    min: -1,
    doc: 'The number of this node, unique in the cluster. Required.'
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
    doc: 'How many broker processes `gregor server` runs on this host, up to one for each core. The first is the node of this file. Each further one has the next id and ports, and its data in brokers/ID inside the log dirs. `gregor server --check` lists them.'
  }),
  'gregor.processes.id.step': intKey({
    defaultValue: 1,
    min: 1,
    max: 1_000_000,
    own: true,
    doc: 'How far apart the ids of the processes of one host are. With 100, those of node 2 are 2, 102, 202 and so on. Set it once, before gregor.processes: data belongs to an id.'
  }),
  'broker.rack': optional(
    stringKey({
      defaultValue: '',
      doc: 'The rack, zone or host of this broker. The replicas of a partition are spread over racks. When not set and gregor.processes is above 1: the advertised host.'
    })
  ),
  listeners: listKey({
    defaultValue: ['PLAINTEXT://:9092'],
    doc: 'The addresses to listen on, each as NAME://host:port. Without a host, the listener accepts IPv4 and IPv6 on all interfaces.'
  }),
  'advertised.listeners': optional(
    listKey({
      defaultValue: [],
      doc: 'The addresses that clients connect to. When not set: listeners, without those of controller.listener.names.'
    })
  ),
  'listener.security.protocol.map': stringKey({
    defaultValue: 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL',
    doc: 'The security protocol of each listener, as NAME:PROTOCOL pairs. It must have every listener. Only when all of them are PLAINTEXT, the first one of controller.listener.names may be missing.'
  }),
  'controller.listener.names': listKey({
    defaultValue: [],
    doc: 'The listeners for other nodes. The first one is the gRPC port of this node. When listeners has none of them, the port for clients plus 10000 is used.'
  }),
  'inter.broker.listener.name': optional(
    stringKey({
      defaultValue: '',
      doc: 'The listener for clients whose host other brokers connect to, when listeners has none of controller.listener.names. The port is 10000 higher.'
    })
  ),
  'security.inter.broker.protocol': stringKey({
    defaultValue: 'PLAINTEXT',
    allowed: securityProtocols,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: brokers speak gRPC with each other, on the port of controller.listener.names.'
  }),
  'log.dir': listKey({
    defaultValue: ['/tmp/kafka-logs'],
    doc: 'The folder for the data. Used when log.dirs is not set.'
  }),
  'log.dirs': optional(listKey({ defaultValue: [], doc: 'The folders for the data, separated by commas.' })),
  'metadata.log.dir': optional(
    stringKey({
      defaultValue: '',
      doc: 'The folder for the metadata log. When not set: the first of log.dirs.'
    })
  ),
  'admin.listener': stringKey({
    defaultValue: '127.0.0.1',
    own: true,
    doc: 'The address of the admin server, which serves metrics, health, the console, the HTTP interface and the schema registry. Empty or 0.0.0.0 = all interfaces, by IPv4 and IPv6.'
  }),
  'admin.port': optional(
    intKey({
      defaultValue: 0,
      min: -1,
      max: 65_535,
      own: true,
      doc: 'The port of the admin server. 0 = any free port, -1 = no admin server. When not set: 9644 for the first node in controller.quorum.voters, 9645 for the next, and so on; nodes that are not in it use the port after the last.'
    })
  ),
  'schema.registry.port': intKey({
    defaultValue: -1,
    min: -1,
    max: 65_535,
    own: true,
    doc: 'A further port of the admin server, for clients that expect a schema registry at 8081. It serves all paths. -1 = none.'
  }),
  'rest.port': intKey({
    defaultValue: -1,
    min: -1,
    max: 65_535,
    own: true,
    doc: 'A further port of the admin server, for clients that expect a REST proxy at 8082. It serves all paths. -1 = none.'
  }),
  'http.enable': booleanKey({
    defaultValue: true,
    own: true,
    doc: 'Whether the admin server serves the console, the HTTP interface and the schema registry. Metrics and health are always served.'
  }),
  'http.listener.names': listKey({
    defaultValue: [],
    own: true,
    doc: 'The listeners whose logins and TLS hold for HTTP. Whoever reaches the admin server is then treated as their client. When empty: the strictest listeners, and without a login the admin port admits only clients on the same host.'
  }),
  'console.hosts': listKey({
    defaultValue: [],
    own: true,
    doc: 'Further host names by which the console, the HTTP interface and the schema registry are reached. IP addresses, localhost and the hosts of advertised.listeners always work.'
  }),
  'console.read.only': booleanKey({
    defaultValue: false,
    own: true,
    doc: 'Whether the console refuses all changes. The HTTP interface, the schema registry and Kafka clients are not affected.'
  }),
  'metrics.partitions.max': intKey({
    defaultValue: 1_000,
    min: 0,
    own: true,
    doc: 'How many partitions of this broker have their own series in its metrics. gregor_log_partitions_without_series counts the others.'
  }),
  'metrics.client.series.max': intKey({
    defaultValue: 10_000,
    min: 0,
    own: true,
    doc: 'How many series of clients (KIP-714) the metrics of this broker may have. gregor_telemetry_dropped_total counts the others.'
  }),
  'telemetry.max.bytes': intKey({
    defaultValue: 1_048_576,
    min: 1,
    doc: 'The largest batch of metrics that a client may push (KIP-714), compressed.'
  }),
  'stopped.process.kill.ms': intKey({
    defaultValue: 1_000,
    min: 0,
    own: true,
    doc: 'How long the process of a broker may be stopped (SIGSTOP) before its watchdog kills it, so that clients go to the new leaders at once. 0 = never.'
  })
})
