import { choice, dashboard, graph, of, p99, rate, row, stat } from './build.mjs'

const chosen = 'group=~"$group"'
const retention = 'gregor_share_retention_used_ratio'
const sumBy = (labels, series) => `sum by (${labels}) (${series})`
/** The metrics of lag have consumer groups too. */
const lag = (metric) => `max by (group) (${of(metric, chosen)}) and on (group) ${of(retention)}`
const records = (states) => `sum(${of('gregor_share_records', `${chosen},state=~"${states}"`)})`

export const queue = dashboard({
  name: 'queue',
  title: 'queues',
  about: 'Share groups: their backlog, their workers, retries and dead letters.',
  more: [choice('group', retention)],
  panels: [
    stat('Share groups', `sum(${of('kafka_server_group_coordinator_metrics_share_group_count')})`),
    stat('Records not done', `sum(${lag('gregor_group_lag_records')})`),
    stat('Records with workers', records('acquired')),
    stat('Records that wait', records('scheduled|backoff|blocked'), {
      about: 'For their time, another try, or an earlier record of their key.'
    }),
    stat('Stalled partitions', `sum(${of('gregor_share_stalled_partitions', `${chosen},reason!="locks"`)})`, {
      warn: 1
    }),
    stat('Retention used', `max(${of(retention, chosen)})`, {
      unit: 'percentunit',
      warn: 0.8,
      alarm: 1,
      about: 'The age of the oldest record that is not done, as a part of retention.ms. At 100 % it may be deleted.'
    }),
    row('Backlog'),
    graph('Records not done', [[lag('gregor_group_lag_records'), '{{group}}']]),
    graph('Age of the oldest record not done', [[lag('gregor_group_lag_seconds'), '{{group}}']], {
      unit: 's',
      about: 'A record that waits for its time counts too.'
    }),
    graph('Records by state', [[sumBy('state', of('gregor_share_records', chosen)), '{{state}}']], {
      stacked: true,
      about: 'Only those that leaders have read for the group.'
    }),
    graph(
      'Partitions that deliver no new records',
      [[sumBy('reason', of('gregor_share_stalled_partitions', chosen)), '{{reason}}']],
      {
        stacked: true,
        about: '"locks" is normal while workers hold all the records that they may.'
      }
    ),
    row('Workers'),
    graph(
      'Acknowledgements of all groups',
      [[sumBy('acktype', rate('kafka_server_sharegroupmetrics_recordacknowledgements_total')), '{{acktype}}']],
      { unit: 'cps' }
    ),
    graph(
      'Locks that ran out',
      [[sumBy('group', rate('kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total', chosen)), '{{group}}']],
      { unit: 'cps', about: 'Their records are delivered again. Renew locks, or raise share.record.lock.duration.ms.' }
    ),
    graph(
      'Records given up',
      [[sumBy('group, cause', rate('gregor_share_given_up_records_total', chosen)), '{{group}}: {{cause}}']],
      {
        unit: 'cps'
      }
    ),
    graph(
      'Dead letters',
      [[sumBy('group, outcome', rate('gregor_share_dead_letters_total', chosen)), '{{group}}: {{outcome}}']],
      {
        unit: 'cps'
      }
    ),
    row('Share coordinators'),
    graph('Changes saved', [[sumBy('instance', rate('gregor_share_coordinator_records_total')), '{{instance}}']], {
      unit: 'cps'
    }),
    graph(
      'Time to load a partition (p99)',
      [[p99('gregor_share_coordinator_partition_load_seconds'), '__share_group_state']],
      {
        unit: 's'
      }
    )
  ]
})
