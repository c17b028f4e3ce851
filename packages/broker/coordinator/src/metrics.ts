import { defineMetrics } from '@gregor/base'

/** If a metric also exists in Kafka, its name follows the usual JMX exporter rules. */
export const groupCoordinatorMetrics = defineMetrics({
  groups: {
    name: 'kafka_coordinator_group_groupmetadatamanager_numgroups',
    type: 'gauge',
    help: 'Groups that this broker coordinates.'
  },
  groupsEmpty: {
    name: 'kafka_coordinator_group_groupmetadatamanager_numgroupsempty',
    type: 'gauge',
    help: 'Groups without members.'
  },
  groupsPreparingRebalance: {
    name: 'kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance',
    type: 'gauge',
    help: 'Groups whose members must rejoin.'
  },
  groupsCompletingRebalance: {
    name: 'kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance',
    type: 'gauge',
    help: 'Groups waiting for the group leader to send the assignment.'
  },
  groupsStable: {
    name: 'kafka_coordinator_group_groupmetadatamanager_numgroupsstable',
    type: 'gauge',
    help: 'Groups in which every member has received its assignment.'
  },
  offsets: {
    name: 'kafka_coordinator_group_groupmetadatamanager_numoffsets',
    type: 'gauge',
    help: 'Number of committed offsets across all groups.'
  },
  members: {
    name: 'gregor_group_coordinator_members',
    type: 'gauge',
    help: 'Members of all groups.'
  },
  partitions: {
    name: 'kafka_server_group_coordinator_metrics_num_partitions',
    type: 'gauge',
    help: 'Partitions of __consumer_offsets that this broker leads.',
    labels: ['state']
  },
  offsetCommits: {
    name: 'kafka_server_group_coordinator_metrics_offset_commit_count',
    type: 'counter',
    help: 'Offsets committed.'
  },
  offsetExpirations: {
    name: 'kafka_server_group_coordinator_metrics_offset_expiration_count',
    type: 'counter',
    help: 'Offsets that were removed because offsets.retention.minutes had passed.'
  },
  offsetDeletions: {
    name: 'kafka_server_group_coordinator_metrics_offset_deletion_count',
    type: 'counter',
    help: 'Offsets removed because their topics were deleted.'
  },
  rebalances: {
    name: 'kafka_server_group_coordinator_metrics_group_completed_rebalance_count',
    type: 'counter',
    help: 'Rebalances that formed a new generation.'
  },
  consumerRebalances: {
    name: 'kafka_server_group_coordinator_metrics_consumer_group_rebalance_count',
    type: 'counter',
    help: 'New target assignments of consumer groups (KIP-848).'
  },
  consumerGroups: {
    name: 'kafka_server_group_coordinator_metrics_consumer_group_count',
    type: 'gauge',
    help: 'Consumer groups (KIP-848) that this broker coordinates, by state.',
    labels: ['state']
  },
  shareRebalances: {
    name: 'kafka_server_group_coordinator_metrics_share_group_rebalance_count',
    type: 'counter',
    help: 'New target assignments of share groups.'
  },
  shareGroups: {
    name: 'kafka_server_group_coordinator_metrics_share_group_count',
    type: 'gauge',
    help: 'Share groups that this broker coordinates, by state.',
    labels: ['state']
  },
  streamsRebalances: {
    name: 'kafka_server_group_coordinator_metrics_streams_group_rebalance_count',
    type: 'counter',
    help: 'New target assignments of streams groups.'
  },
  streamsGroups: {
    name: 'kafka_server_group_coordinator_metrics_streams_group_count',
    type: 'gauge',
    help: 'Streams groups that this broker coordinates, by state.',
    labels: ['state']
  },
  membersRemoved: {
    name: 'gregor_group_coordinator_members_removed_total',
    type: 'counter',
    help: 'Members that left their groups or were removed, by cause.',
    labels: ['cause']
  },
  lagRecords: {
    name: 'gregor_group_lag_records',
    type: 'gauge',
    help: "Number of records between a group's committed offset and the last stable offset, in the topics that the group subscribes to. A partition counts as 0 if only transaction markers and aborted records remain. Without a committed offset, the count begins where the member started. For a share group, this is the number of records before the last stable offset that have not been completed yet. The value was measured during the previous scrape.",
    labels: ['group']
  },
  lagSeconds: {
    name: 'gregor_group_lag_seconds',
    type: 'gauge',
    help: 'Age of the oldest record that a group has not finished processing. Transaction markers and aborted records do not count. Measured at the previous scrape.',
    labels: ['group']
  },
  topicLagRecords: {
    name: 'gregor_group_topic_lag_records',
    type: 'gauge',
    help: "Like gregor_group_lag_records, but for one topic. Reported for the group's 20 topics with the largest lag.",
    labels: ['group', 'topic']
  },
  topicLagSeconds: {
    name: 'gregor_group_topic_lag_seconds',
    type: 'gauge',
    help: "Like gregor_group_lag_seconds, but for one topic. Reported for the group's 20 topics with the largest lag.",
    labels: ['group', 'topic']
  },
  lagUnknown: {
    name: 'gregor_group_lag_unknown_partitions',
    type: 'gauge',
    help: "Partitions in which a group's lag could not be measured, because the leader did not respond or the group has no valid offset. While this value is above 0, the group's lag metrics are lower bounds, and are omitted if they would be 0.",
    labels: ['group']
  },
  retentionUsed: {
    name: 'gregor_share_retention_used_ratio',
    type: 'gauge',
    help: "Age of a share group's oldest unfinished batch, divided by the topic's retention.ms. Measured at the previous scrape. If the value reaches 1, records may be deleted before they are delivered.",
    labels: ['group']
  },
  lagGroupsLeftOut: {
    name: 'gregor_group_lag_groups_left_out',
    type: 'gauge',
    help: 'Groups that have committed offsets or consumers but no lag metrics, because group.lag.metrics.groups.max was reached.'
  },
  appendFailures: {
    name: 'gregor_group_coordinator_append_failures_total',
    type: 'counter',
    help: 'Batches that the log rejected or did not commit in time, by error.',
    labels: ['error']
  },
  appendedRecords: {
    name: 'gregor_group_coordinator_appended_records_total',
    type: 'counter',
    help: 'Records committed to __consumer_offsets.'
  },
  appendedBatches: {
    name: 'gregor_group_coordinator_appended_batches_total',
    type: 'counter',
    help: 'Record batches committed to __consumer_offsets.'
  },
  loadSeconds: {
    name: 'gregor_group_coordinator_partition_load_seconds',
    type: 'histogram',
    help: 'Time to load a partition of __consumer_offsets.',
    buckets: [0.005, 0.02, 0.1, 0.5, 2, 10, 60]
  }
})
