export const BROKERS_HEAD = `## Many brokers

These figures come from the simulator. Each broker runs the real Raft member, metadata image and controller session, but
has no partition logs. There are three voters, \`gregor.version\` is 4, and topics have 100 partitions with three replicas.
A message takes 0.25 ms and a disk write takes 1 ms. Computation takes no simulated time.

Message counts, sizes and simulated times are exact. They cover the Raft and session streams, without the gRPC framing.
A turn is one iteration of a node's event loop. Peers report a node that has been silent for 700 ms. Turns were measured
in CPU time, in one run on a busy machine, and vary by about a third between runs. They include garbage collection. With
100 brokers, all nodes share a heap of several GB, so those turns overstate what separate processes would need. The last
column shows snapshots of the same size in a small heap. It also shows the cost of fencing a broker with 75,000 replicas.

\`npm run bench -- scale --brokers\` takes about eight minutes and needs 7 GB of memory.
`

export const BROKERS_ROWS = {
  idleControllerMessages: 'Idle: messages per second from the controller',
  idleBusiestMessages: 'Idle: messages per second from the busiest node',
  idleMessages: 'Idle: messages per second from all nodes',
  snapshotTurnMs: "Taking a snapshot: the median node's longest turn, ms",
  snapshotsTogether: 'Taking a snapshot: most nodes that start after the same entry',
  installTurnMs: 'A new broker installs a snapshot: its longest turn, ms',
  fenceControllerKb: 'A broker is killed: kB from the controller',
  fenceKb: 'A broker is killed: kB from all nodes',
  fenceMessages: 'A broker is killed: messages from all nodes',
  fenceTurnMs: "A broker is killed: the controller's longest turn, ms",
  fenceMs: 'A broker is killed: simulated ms until all nodes know',
  failoverKb: 'The controller is killed: kB from all nodes',
  failoverTurnMs: "The controller is killed: the new controller's longest turn, ms",
  failoverMs: 'The controller is killed: simulated ms until all nodes know'
}

export const BROKERS_LIMITS = `### Large clusters need gregor.version 4

[Relays](../internals/raft.md#relays) and short partition records need this level. Once all nodes are upgraded, run
\`kafka-features.sh --bootstrap-server … upgrade --feature gregor.version=4\`. Five voters instead of three reduce each
voter's share of the brokers further.

### Remaining limits

Nothing larger than 100 brokers and 100,000 partitions has been measured. The figures for 1,000 brokers and a million
partitions below are estimates from the code.

| where | limit |
| --- | --- |
| Fencing | The controller changes all partitions of a broker in one turn. The turn grows with the broker's replicas, which are 3,000 in the first three columns. At roughly 30,000, it would exceed 700 ms |
| A new controller | It checks every partition in one turn. It also sends its first entries to all brokers itself, until the relays report after about half a second |
| Balancer | It leaves out brokers that are down or less than a minute old, and their partitions. It still rests for a minute after a controller failover, and during a manual reassignment |
| Probes | A new controller opens a new connection to every broker, and allows 600 ms for each response |
| Heartbeats | Each broker gets five Raft heartbeats per second, so each of three voters would send about 1,700 per second |
| New brokers | Only the controller sends snapshots, which would have about 50 MB each. A restarting node loads its own snapshot in one turn, before it registers |
| Replication streams | Large topics and moves pair each broker with nearly all others. That is up to 10,000 heartbeats per second each way, and a window of 32 kB per stream |
| Metadata requests | A request for all topics is encoded again for each client, and would have about 40 MB |
| Memory | Every node holds the metadata of all partitions |
`
