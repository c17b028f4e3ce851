import { choice, dashboard, graph, of, row, stat } from './build.mjs'

const chosen = (metric) => of(metric, 'name=~"$name"')
const rejected = chosen('gregor_query_rejected_records')
const failedRows = chosen('gregor_query_failed_rows')
const stuck = chosen('gregor_query_watermark_stuck_seconds')
const state = chosen('gregor_query_state_bytes')
const used = `max by (name, medium) (${state} / ${chosen('gregor_query_state_limit_bytes')})`
const byName = (series) => [[`max by (name) (${series})`, '{{name}}']]

export const query = dashboard({
  name: 'query',
  title: 'continuous queries',
  about: 'Streams and materialized views: what their results lack, how far behind they are, and their state.',
  more: [choice('name', 'gregor_query_failed_rows')],
  panels: [
    stat('Failing queries', `sum(${chosen('gregor_job_failing')})`, { alarm: 1 }),
    stat('Rejected records', `sum(${rejected})`, { warn: 1, about: 'Records that the results lack.' }),
    stat('Failed rows', `sum(${failedRows})`, { warn: 1, about: 'Rows that a query cannot compute.' }),
    stat('Longest stuck watermark', `max(${stuck})`, { unit: 's', warn: 60 }),
    stat('Fullest state', `max(${used})`, { unit: 'percentunit', warn: 0.8, alarm: 1 }),
    row('Results'),
    graph('Rejected records by cause', [[`sum by (cause) (${rejected})`, '{{cause}}']], { stacked: true }),
    graph('Rejected records by query', [[`sum by (name) (${rejected})`, '{{name}}']]),
    graph('Failed rows', byName(failedRows)),
    graph('Stuck watermark', byName(stuck), { unit: 's' }),
    graph('Lag in records', byName(chosen('gregor_job_lag_records'))),
    row('State'),
    graph('State size', [[`max by (name, medium) (${state})`, '{{name}}: {{medium}}']], { unit: 'bytes' }),
    graph('Share of the limit', [[used, '{{name}}: {{medium}}']], { unit: 'percentunit' })
  ]
})
