import { choice, dashboard, graph, of, p99, rate, row, stat } from './build.mjs'

const total = (metric) => `sum(${of(metric)})`
const states = ['empty', 'stable', 'preparingrebalance', 'completingrebalance']
const manager = 'kafka_coordinator_group_groupmetadatamanager_numgroups'
const coordinator = 'kafka_server_group_coordinator_metrics'
/** While a group moves to another coordinator, two brokers may report it. The 20 largest series are shown. */
const largest = (labels, metric) => `topk(20, max by (${labels}) (${of(metric, 'group=~"$group"')}))`
const unknown = 'gregor_group_lag_unknown_partitions'

export const group = dashboard({
  name: 'group',
  title: 'groups and transactions',
  about: 'Consumer groups, transactions and their coordinators.',
  more: [choice('group', unknown)],
  panels: [
    stat('Groups', total(manager)),
    stat('Members', total('gregor_group_coordinator_members')),
    stat('Committed offsets', total('kafka_coordinator_group_groupmetadatamanager_numoffsets')),
    stat('Partitions being loaded', `sum(${of(`${coordinator}_num_partitions`, 'state="loading"')})`, { warn: 1 }),
    stat('Transactional ids', total('gregor_transaction_coordinator_transactional_ids')),
    stat('Pending markers', total('gregor_transaction_coordinator_markers_pending')),
    row('Lag'),
    graph('Lag in records', [[largest('group', 'gregor_group_lag_records'), '{{group}}']]),
    graph('Age of the oldest unread record', [[largest('group', 'gregor_group_lag_seconds'), '{{group}}']], {
      unit: 's'
    }),
    graph('Lag in records by topic', [
      [largest('group, topic', 'gregor_group_topic_lag_records'), '{{group}} {{topic}}']
    ]),
    graph(
      'Age of the oldest unread record by topic',
      [[largest('group, topic', 'gregor_group_topic_lag_seconds'), '{{group}} {{topic}}']],
      { unit: 's' }
    ),
    graph('Partitions with unknown lag', [[largest('group', unknown), '{{group}}']], {
      about:
        'The leader did not respond, or the group has no valid offset. The lag panels do not include these partitions.'
    }),
    graph('Groups without lag metrics', [[total('gregor_group_lag_groups_left_out'), 'groups']], {
      about: 'Increase group.lag.metrics.groups.max to measure these groups.'
    }),
    row('Groups'),
    graph(
      'Classic groups by state',
      states.map((state) => [total(`${manager}${state}`), state]),
      { stacked: true }
    ),
    graph(
      'Consumer groups (KIP-848) by state',
      [[`sum by (state) (${of(`${coordinator}_consumer_group_count`)})`, '{{state}}']],
      {
        stacked: true
      }
    ),
    graph(
      'Rebalances',
      [
        [`sum(${rate(`${coordinator}_group_completed_rebalance_count`)})`, 'classic'],
        [`sum(${rate(`${coordinator}_consumer_group_rebalance_count`)})`, 'consumer (KIP-848)']
      ],
      { unit: 'cps' }
    ),
    graph(
      'Members that left',
      [[`sum by (cause) (${rate('gregor_group_coordinator_members_removed_total')})`, '{{cause}}']],
      {
        unit: 'cps'
      }
    ),
    graph(
      'Offsets committed and removed',
      [
        [`sum(${rate(`${coordinator}_offset_commit_count`)})`, 'committed'],
        [`sum(${rate(`${coordinator}_offset_expiration_count`)})`, 'expired'],
        [`sum(${rate(`${coordinator}_offset_deletion_count`)})`, 'deleted with their topics']
      ],
      { unit: 'cps' }
    ),
    graph(
      'Batches appended by coordinators',
      [[`sum(${rate('gregor_group_coordinator_appended_batches_total')})`, 'committed']],
      {
        unit: 'cps'
      }
    ),
    graph(
      'Response time of group requests (p99)',
      [
        [
          `max by (request) (${of('kafka_network_requestmetrics_totaltimems', 'quantile="0.99",request=~"OffsetCommit|OffsetFetch|Heartbeat|JoinGroup|SyncGroup|ConsumerGroupHeartbeat"')})`,
          '{{request}}'
        ]
      ],
      { unit: 'ms', about: 'JoinGroup waits for the other members, by design.' }
    ),
    graph(
      'Time to load a partition (p99)',
      [[p99('gregor_group_coordinator_partition_load_seconds'), '__consumer_offsets']],
      {
        unit: 's'
      }
    ),
    row('Transactions'),
    graph(
      'Completed transactions',
      [[`sum by (outcome) (${rate('gregor_transaction_coordinator_transactions_total')})`, '{{outcome}}']],
      {
        unit: 'cps'
      }
    ),
    graph('Transactional ids by state', [
      [`sum by (state) (${of('gregor_transaction_coordinator_transactional_ids')})`, '{{state}}']
    ])
  ]
})
