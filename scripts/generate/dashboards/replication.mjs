import { brokerLabels, brokerName, dashboard, graph, of, rate, row, stat } from './build.mjs'

export const replication = dashboard({
  name: 'replication',
  title: 'replication',
  about: 'How well followers keep up with their leaders.',
  panels: [
    stat('Under-replicated', `sum(${of('kafka_server_replicamanager_underreplicatedpartitions')})`, { warn: 1 }),
    stat('Under min.insync.replicas', `sum(${of('kafka_server_replicamanager_underminisrpartitioncount')})`, {
      alarm: 1
    }),
    stat('At min.insync.replicas', `sum(${of('kafka_server_replicamanager_atminisrpartitioncount')})`, {
      about: 'If these partitions lose one more replica, they reject writes with acks=all.'
    }),
    stat('Largest lag', `max(${of('kafka_server_replicafetchermanager_maxlag')})`),
    stat('Offline replicas', `sum(${of('kafka_server_replicamanager_offlinereplicacount')})`, { alarm: 1 }),
    stat('Failed ISR changes', `sum(${rate('kafka_server_replicamanager_failedisrupdates_total')})`, { unit: 'cps' }),
    row('Followers'),
    graph('Largest lag of a follower, in records', [
      [`max by (follower) (${of('gregor_replication_follower_lag_records')})`, 'broker {{follower}}']
    ]),
    graph(
      'Bytes in flight to a follower',
      [
        [
          `sum by (${brokerLabels}, follower) (${of('gregor_replication_stream_window_bytes')})`,
          `${brokerName} to {{follower}}`
        ]
      ],
      {
        unit: 'bytes',
        about: 'Pushed but not yet acknowledged. The limit is replica.fetch.response.max.bytes.'
      }
    ),
    graph('Partitions catching up from files', [
      [`sum by (follower) (${of('gregor_replication_stream_partitions_catching_up')})`, 'broker {{follower}}']
    ]),
    graph(
      'Replicated bytes',
      [
        [rate('kafka_server_brokertopicmetrics_replicationbytesin_total'), `${brokerName} in`],
        [rate('kafka_server_brokertopicmetrics_replicationbytesout_total'), `${brokerName} out`]
      ],
      { unit: 'Bps' }
    ),
    graph(
      'Bytes that consumers read from followers',
      [[rate('gregor_replication_follower_read_bytes_total'), brokerName]],
      { unit: 'Bps', about: 'With replica.selector.class, consumers read from the replica in their rack.' }
    ),
    row('Reassignments and catch-up'),
    graph(
      'Reassigning partitions',
      [[of('kafka_server_replicamanager_reassigningpartitions'), `led by ${brokerName}`]],
      {
        about: 'Partitions that are moving to other brokers.'
      }
    ),
    graph(
      'Replication to out-of-sync followers',
      [
        [`sum(${rate('kafka_server_brokertopicmetrics_reassignmentbytesout_total')})`, 'for moves'],
        [`sum(${rate('gregor_replication_catchup_bytes_total')})`, 'in all'],
        [`sum(${of('gregor_replication_catchup_limit_bytes')})`, 'limit, excluding new records']
      ],
      { unit: 'Bps', about: 'The limit drops while catch-up replication slows down producers.' }
    ),
    graph(
      'Bytes left to copy',
      [[`sum by (follower) (${of('gregor_replication_catchup_bytes_left')})`, 'to broker {{follower}}']],
      { unit: 'bytes' }
    ),
    graph(
      'Time left',
      [
        [
          `sum by (follower) (${of('gregor_replication_catchup_bytes_left')}) / clamp_min(sum by (follower) (-deriv(${of('gregor_replication_catchup_bytes_left')}[5m])), 1)`,
          'broker {{follower}}'
        ]
      ],
      { unit: 's', about: 'Estimated from the last five minutes. A broker that is not catching up has no estimate.' }
    ),
    row('In-sync replicas'),
    graph(
      'ISR changes',
      [
        [rate('kafka_server_replicamanager_isrshrinks_total'), `${brokerName} shrinks`],
        [rate('kafka_server_replicamanager_isrexpands_total'), `${brokerName} expands`],
        [rate('kafka_server_replicamanager_failedisrupdates_total'), `${brokerName} failed`]
      ],
      { unit: 'cps' }
    ),
    graph(
      'Produce: time waiting for replicas (p99)',
      [[of('kafka_network_requestmetrics_remotetimems', 'request="Produce",quantile="0.99"'), brokerName]],
      { unit: 'ms' }
    ),
    row('Between brokers'),
    graph(
      'Closed streams',
      [[`sum by (method, kind) (${rate('gregor_rpc_stream_ends_total')})`, '{{method}} {{kind}}']],
      { unit: 'cps' }
    ),
    graph(
      'Streams whose send window was full',
      [[`sum by (${brokerLabels}, method) (${rate('gregor_rpc_window_full_total')})`, `${brokerName} {{method}}`]],
      { unit: 'cps' }
    ),
    row('Corruption'),
    graph('Corruption found and repaired', [
      [
        `sum by (${brokerLabels}) (increase(${of('gregor_log_damaged_batches_total')}[$__rate_interval]))`,
        `${brokerName} damaged`
      ],
      [
        `sum by (${brokerLabels}) (increase(${of('gregor_log_repairs_total')}[$__rate_interval]))`,
        `${brokerName} repairs`
      ],
      [`sum by (${brokerLabels}) (${of('gregor_log_failed')})`, `${brokerName} failed logs`],
      [
        `sum by (${brokerLabels}) (${of('gregor_log_with_missing_records')})`,
        `${brokerName} logs with missing records`
      ],
      [`sum by (${brokerLabels}) (${of('gregor_log_stray')})`, `${brokerName} stray logs`]
    ]),
    graph('Data scanned for corruption', [[rate('gregor_log_scrubbed_bytes_total'), brokerName]], { unit: 'Bps' })
  ]
})
