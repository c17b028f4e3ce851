import { brokerLabels, brokerName, choice, dashboard, graph, of, p99, rate, row, stat } from './build.mjs'

const chosen = 'group=~"$group"'
const retention = 'gregor_share_retention_used_ratio'
const sumBy = (labels, series) => `sum by (${labels}) (${series})`
/** The lag metrics also cover consumer groups, so keep only the share groups. */
const lag = (metric) => `max by (group) (${of(metric, chosen)}) and on (group) ${of(retention)}`
const records = (states) => `sum(${of('gregor_share_records', `${chosen},state=~"${states}"`)})`

export const queue = dashboard({
  name: 'queue',
  title: 'queues',
  about: 'Share groups: their backlog, their workers, retries and dead letters.',
  more: [choice('group', retention)],
  panels: [
    stat('Share groups', `sum(${of('kafka_server_group_coordinator_metrics_share_group_count')})`),
    stat('Unfinished records', `sum(${lag('gregor_group_lag_records')})`),
    stat('Acquired records', records('acquired')),
    stat('Waiting records', records('scheduled|backoff|blocked'), {
      about: 'Records that are waiting for their delivery time, a retry, or an earlier record with the same key.'
    }),
    stat('Stalled partitions', `sum(${of('gregor_share_stalled_partitions', `${chosen},reason!="locks"`)})`, {
      warn: 1
    }),
    stat('Retention used', `max(${of(retention, chosen)})`, {
      unit: 'percentunit',
      warn: 0.8,
      alarm: 1,
      about:
        'The age of the oldest unfinished record, as a fraction of retention.ms. At 100 %, the record may be deleted.'
    }),
    row('Backlog'),
    graph('Unfinished records', [[lag('gregor_group_lag_records'), '{{group}}']]),
    graph('Age of the oldest unfinished record', [[lag('gregor_group_lag_seconds'), '{{group}}']], {
      unit: 's',
      about: 'Includes records that are scheduled for later delivery.'
    }),
    graph('Records by state', [[sumBy('state', of('gregor_share_records', chosen)), '{{state}}']], {
      stacked: true,
      about: 'Counts only the records that leaders have already read for the group.'
    }),
    graph(
      'Partitions that deliver no new records',
      [[sumBy('reason', of('gregor_share_stalled_partitions', chosen)), '{{reason}}']],
      {
        stacked: true,
        about: 'The reason "locks" is normal while workers hold the maximum number of records.'
      }
    ),
    row('Workers'),
    graph(
      'Acknowledgements of all groups',
      [[sumBy('acktype', rate('kafka_server_sharegroupmetrics_recordacknowledgements_total')), '{{acktype}}']],
      { unit: 'cps' }
    ),
    graph(
      'Expired locks',
      [[sumBy('group', rate('kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total', chosen)), '{{group}}']],
      {
        unit: 'cps',
        about: 'The records are delivered again. Renew the locks, or raise share.record.lock.duration.ms.'
      }
    ),
    graph(
      'Archived records',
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
    graph('Changes saved', [[sumBy(brokerLabels, rate('gregor_share_coordinator_records_total')), brokerName]], {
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
