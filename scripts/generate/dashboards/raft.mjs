import { brokerLabels, brokerName, dashboard, graph, of, rate, row, stat } from './build.mjs'

const raft = 'kafka_server_raft_metrics'
const p99 = (metric) => `histogram_quantile(0.99, sum by (${brokerLabels}, le) (${rate(`${metric}_bucket`)}))`

export const raftQuorum = dashboard({
  name: 'raft',
  title: 'metadata quorum',
  about: 'The Raft quorum that holds the metadata, and the active controller.',
  panels: [
    stat('Leader', `max(${of(`${raft}_current_leader`)})`, { low: 0, about: 'The node id of the leader.' }),
    stat('Term', `max(${of(`${raft}_current_epoch`)})`),
    stat('Voters', `max(${of(`${raft}_number_of_voters`)})`),
    stat('Observers', `max(${of(`${raft}_number_of_observers`)})`),
    stat('High watermark', `max(${of(`${raft}_high_watermark`)})`),
    stat('Active controllers', `sum(${of('kafka_controller_kafkacontroller_activecontrollercount')})`, {
      low: 1,
      alarm: 2
    }),
    row('Quorum'),
    graph('Roles', [
      [`max by (${brokerLabels}, state) (${of(`${raft}_current_state_info`)} == 1)`, `${brokerName} {{state}}`]
    ]),
    graph('Elections', [
      [`increase(${of('kafka_controller_kafkacontroller_newactivecontrollerscount')}[$__rate_interval])`, brokerName]
    ]),
    graph('Member lag, in entries', [[`max by (member) (${of('gregor_raft_member_lag_entries')})`, 'node {{member}}']]),
    graph('Metadata not yet applied, in entries', [
      [
        `scalar(max(${of('kafka_controller_kafkacontroller_lastcommittedrecordoffset')})) - ${of('kafka_server_broker_metadata_metrics_last_applied_record_offset')}`,
        brokerName
      ]
    ]),
    graph(
      'Entries',
      [
        [of(`${raft}_append_records_rate`), `${brokerName} appended`],
        [of(`${raft}_fetch_records_rate`), `${brokerName} fetched`]
      ],
      { unit: 'cps' }
    ),
    graph('Write time of the metadata log (p99)', [[p99('gregor_raft_write_seconds'), brokerName]], {
      unit: 's'
    }),
    row('Controller'),
    graph(
      'Commit time of metadata changes',
      [
        [`max(${of(`${raft}_commit_latency_avg`)})`, 'mean'],
        [`max(${of(`${raft}_commit_latency_max`)})`, 'maximum']
      ],
      { unit: 'ms' }
    ),
    graph('Fenced brokers', [
      [`increase(${of('gregor_controller_broker_fencings_total')}[$__rate_interval])`, brokerName]
    ]),
    graph('Elections outside the ISR', [
      [
        `sum(increase(${of('kafka_controller_controllerstats_electionfromeligibleleaderreplicas_total')}[$__rate_interval]))`,
        'eligible replica, no records lost'
      ],
      [
        `sum(increase(${of('kafka_controller_controllerstats_uncleanleaderelections_total')}[$__rate_interval]))`,
        'unclean'
      ]
    ]),
    graph(
      'Latency of calls between nodes (p99)',
      [
        [
          `histogram_quantile(0.99, sum by (method, le) (${rate('gregor_rpc_call_duration_seconds_bucket')}))`,
          '{{method}}'
        ]
      ],
      { unit: 's' }
    )
  ]
})
