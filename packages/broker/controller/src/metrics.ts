import { defineMetrics } from '@gregor/base'

/** Controller metrics. If a metric also exists in Kafka, its name follows the commonly used exporter rules. */
export const controllerMetrics = defineMetrics({
  active: {
    name: 'kafka_controller_kafkacontroller_activecontrollercount',
    type: 'gauge',
    help: 'The value is 1 on the active controller and 0 on other nodes.'
  },
  activeBrokers: {
    name: 'kafka_controller_kafkacontroller_activebrokercount',
    type: 'gauge',
    help: 'Number of unfenced brokers. Every node reports this from its own metadata, so use the maximum.'
  },
  fencedBrokers: {
    name: 'kafka_controller_kafkacontroller_fencedbrokercount',
    type: 'gauge',
    help: 'Number of fenced brokers. Every node reports this from its own metadata, so use the maximum.'
  },
  topics: {
    name: 'kafka_controller_kafkacontroller_globaltopiccount',
    type: 'gauge',
    help: 'Number of topics in the cluster. Every node reports this from its own metadata, so use the maximum.'
  },
  partitions: {
    name: 'kafka_controller_kafkacontroller_globalpartitioncount',
    type: 'gauge',
    help: 'Number of partitions in the cluster. Every node reports this from its own metadata, so use the maximum.'
  },
  offlinePartitions: {
    name: 'kafka_controller_kafkacontroller_offlinepartitionscount',
    type: 'gauge',
    help: 'Number of partitions without a leader. Every node reports this from its own metadata, so use the maximum.'
  },
  preferredImbalance: {
    name: 'kafka_controller_kafkacontroller_preferredreplicaimbalancecount',
    type: 'gauge',
    help: 'Number of partitions whose leader is not the preferred replica. Every node reports this from its own metadata, so use the maximum.'
  },
  appliedIndex: {
    name: 'kafka_controller_kafkacontroller_lastappliedrecordoffset',
    type: 'gauge',
    help: 'Index of the last metadata log entry that this node has applied.'
  },
  committedIndex: {
    name: 'kafka_controller_kafkacontroller_lastcommittedrecordoffset',
    type: 'gauge',
    help: 'Index of the last metadata log entry that this node knows to be committed.'
  },
  metadataErrors: {
    name: 'kafka_controller_kafkacontroller_metadataerrorcount',
    type: 'gauge',
    help: 'Always 0, because a node stops if it cannot apply metadata.'
  },
  brokerAppliedIndex: {
    name: 'kafka_server_broker_metadata_metrics_last_applied_record_offset',
    type: 'gauge',
    help: 'Index of the last metadata log entry that this broker has applied.'
  },
  peerRoundTrip: {
    name: 'gregor_peer_round_trip_seconds',
    type: 'gauge',
    help: 'The network round-trip time to each peer that this node communicates with, excluding time spent in queues.',
    labels: ['peer']
  },
  elections: {
    name: 'kafka_controller_kafkacontroller_newactivecontrollerscount',
    type: 'counter',
    help: 'Number of quorum leader changes that this node has seen.'
  },
  uncleanElections: {
    name: 'kafka_controller_controllerstats_uncleanleaderelections_total',
    type: 'counter',
    help: 'Number of unclean leader elections that this node ran as the active controller. Such an election can lose acknowledged records, because the new leader is neither in sync nor eligible.'
  },
  eligibleElections: {
    name: 'kafka_controller_controllerstats_electionfromeligibleleaderreplicas_total',
    type: 'counter',
    help: 'Number of times this node, as the active controller, elected an eligible leader replica because the ISR was empty (KIP-966).'
  },
  raftEpoch: {
    name: 'kafka_server_raft_metrics_current_epoch',
    type: 'gauge',
    help: 'Current Raft term of the quorum.'
  },
  raftLeader: {
    name: 'kafka_server_raft_metrics_current_leader',
    type: 'gauge',
    help: 'Id of the quorum leader, or -1 if it is unknown.'
  },
  raftVote: {
    name: 'kafka_server_raft_metrics_current_vote',
    type: 'gauge',
    help: 'Id of the node that this node voted for in the current term, or -1 if it has not voted.'
  },
  raftState: {
    name: 'kafka_server_raft_metrics_current_state_info',
    type: 'gauge',
    help: "The value is 1 for this node's current quorum role: leader, candidate, prospective (in a pre-vote), follower or observer.",
    labels: ['state']
  },
  raftHighWatermark: {
    name: 'kafka_server_raft_metrics_high_watermark',
    type: 'gauge',
    help: 'Index after the last committed entry.'
  },
  raftLogEnd: {
    name: 'kafka_server_raft_metrics_log_end_offset',
    type: 'gauge',
    help: 'Index after the last entry of the metadata log on this node.'
  },
  raftVoters: {
    name: 'kafka_server_raft_metrics_number_of_voters',
    type: 'gauge',
    help: 'Number of voters in the quorum.'
  },
  raftObservers: {
    name: 'kafka_server_raft_metrics_number_of_observers',
    type: 'gauge',
    help: 'Number of non-voting nodes that follow the quorum.'
  },
  commitLatencyAverage: {
    name: 'kafka_server_raft_metrics_commit_latency_avg',
    type: 'gauge',
    help: 'Recent average time in milliseconds that the active controller took to commit a metadata change.'
  },
  commitLatencyMax: {
    name: 'kafka_server_raft_metrics_commit_latency_max',
    type: 'gauge',
    help: 'Recent maximum time in milliseconds that the active controller took to commit a metadata change.'
  },
  appendRate: {
    name: 'kafka_server_raft_metrics_append_records_rate',
    type: 'gauge',
    help: 'Entries appended per second by the quorum leader. Other nodes report 0.'
  },
  fetchRate: {
    name: 'kafka_server_raft_metrics_fetch_records_rate',
    type: 'gauge',
    help: 'Entries received per second by a quorum follower. The leader reports 0.'
  },
  raftMemberLag: {
    name: 'gregor_raft_member_lag_entries',
    type: 'gauge',
    help: 'How many metadata log entries a quorum member is behind the leader. The leader reports this metric. Other nodes report 0.',
    labels: ['member']
  },
  metadataLogLosses: {
    name: 'gregor_metadata_log_losses_total',
    type: 'counter',
    help: 'Number of times this node rejoined the quorum because its metadata log was damaged or missing at startup.'
  },
  raftWriteSeconds: {
    name: 'gregor_raft_write_seconds',
    type: 'histogram',
    help: 'Duration in seconds of a write to the metadata log, including the sync to disk.',
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5]
  },
  fencings: {
    name: 'gregor_controller_broker_fencings_total',
    type: 'counter',
    help: 'Number of brokers that this node has fenced while it was the active controller.'
  },
  operationSeconds: {
    name: 'gregor_controller_operation_seconds',
    type: 'histogram',
    help: 'Time in seconds that the active controller takes to respond to a request, including the commit.',
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5]
  }
})
