import { booleanKey, configKeys, intKey, listKey, longKey } from '../../config-key.ts'

export const quorumKeys = configKeys({
  'controller.quorum.voters': listKey({
    defaultValue: [],
    doc: 'The initial voters of the metadata quorum, each as id@host:port. The quorum starts once all of them are running. After that, use kafka-metadata-quorum to add and remove voters. Nodes that are not listed join as observers.'
  }),
  'controller.quorum.auto.join.enable': booleanKey({
    defaultValue: false,
    doc: 'Whether this node makes itself a voter once it has caught up with the metadata. Requires the controller role. A running node with this setting becomes a voter again after it is removed, so stop the node before you remove it.'
  }),
  'controller.quorum.bootstrap.servers': listKey({
    defaultValue: [],
    doc: 'The controllers to connect to, each as host:port. Used when controller.quorum.voters is not set. In a new cluster, the controllers at these addresses form a quorum if they are all configured with the same list. Other nodes join as observers.'
  }),
  'controller.quorum.election.timeout.ms': intKey({
    defaultValue: 1000,
    min: 50,
    doc: 'How long a node waits for the active controller before it starts an election. Each node adds a random fraction of this time as jitter.'
  }),
  'controller.quorum.fetch.timeout.ms': intKey({
    defaultValue: 2000,
    min: 50,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: an active controller steps down if it cannot reach a majority within controller.quorum.election.timeout.ms.'
  }),
  'controller.quorum.request.timeout.ms': intKey({
    defaultValue: 2000,
    min: 1,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: requests to the active controller use request.timeout.ms.'
  }),
  'gregor.quorum.relay.observers.min': intKey({
    defaultValue: 6,
    min: 1,
    own: true,
    doc: 'If the cluster has at least this many nodes that are not voters, all voters share the work of sending metadata to those nodes. Otherwise, only the active controller sends metadata. Sharing the work requires gregor.version 4.'
  }),
  'broker.heartbeat.interval.ms': intKey({
    defaultValue: 2000,
    min: 1,
    doc: 'How often a broker sends a heartbeat to the active controller.'
  }),
  'broker.session.timeout.ms': intKey({
    defaultValue: 9000,
    min: 1,
    doc: 'How long a broker may go without a heartbeat before the active controller fences it. This timeout is only a fallback, because the controller detects a broken connection immediately.'
  }),
  'initial.broker.registration.timeout.ms': intKey({
    defaultValue: 60_000,
    min: 1,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: at startup, a broker retries its registration until it succeeds. It logs what it is waiting for.'
  }),
  'controlled.shutdown.enable': booleanKey({
    defaultValue: true,
    doc: 'Whether a broker transfers the leadership of its partitions before it stops.'
  }),
  'metadata.log.max.record.bytes.between.snapshots': longKey({
    defaultValue: 20_971_520,
    min: 1,
    doc: 'The maximum number of bytes of metadata records between snapshots. Each node takes its snapshot up to 25% before this limit, so that the nodes do not all take one at the same time.'
  }),
  'metadata.log.max.snapshot.interval.ms': longKey({
    defaultValue: 3_600_000,
    min: 0,
    ignored: true,
    doc: 'Accepted for compatibility, without effect: snapshots are triggered by size only.'
  }),
  'leader.imbalance.check.interval.seconds': longKey({
    defaultValue: 300,
    min: 1,
    doc: 'How often the controller checks for partitions that are not led by their preferred replica.'
  }),
  'auto.leader.rebalance.enable': booleanKey({
    defaultValue: true,
    doc: 'Whether the preferred replica becomes leader again when it is back in sync.'
  })
})
