import { choice, dashboard, graph, of, rate, row, stat } from './build.mjs'

const chosen = 'link=~"$link"'
const recoveryPoint = of('gregor_link_recovery_point_seconds', chosen)
const offsetsAge = of('gregor_link_offsets_age_seconds', chosen)
const lag = of('gregor_link_lag_records', chosen)
const problems = of('gregor_link_problems', chosen)

export const link = dashboard({
  name: 'link',
  title: 'links',
  about: 'Links that copy topics from other clusters, and how much a failover would lose.',
  more: [choice('link', 'gregor_link_problems')],
  panels: [
    stat('Recovery point', `max(${recoveryPoint})`, {
      unit: 's',
      warn: 10,
      alarm: 60,
      about: 'A failover could lose the records that the source accepted in this time.'
    }),
    stat('Age of group offsets', `max(${offsetsAge})`, {
      unit: 's',
      warn: 60,
      about: 'After a failover, consumers reprocess about this many seconds of records.'
    }),
    stat('Lag in records', `sum(${lag})`),
    stat('Problems', `sum(${problems})`, { warn: 1, about: 'Run gregor link status to see them.' }),
    stat('Stopped partitions', `sum(${of('gregor_link_partitions', `${chosen},state="stopped"`)})`, { alarm: 1 }),
    stat('Written at the old source', `sum(${of('gregor_link_source_writes_after_failover', chosen)})`, {
      alarm: 1,
      about: 'Partitions of the old source that have accepted writes since a failover.'
    }),
    row('What a failover would lose'),
    graph('Recovery point', [[`max by (link) (${recoveryPoint})`, '{{link}}']], { unit: 's' }),
    graph('Age of group offsets', [[`max by (link) (${offsetsAge})`, '{{link}}']], { unit: 's' }),
    row('Copying'),
    graph('Bytes copied', [[`sum by (link) (${rate('gregor_link_copied_bytes_total', chosen)})`, '{{link}}']], {
      unit: 'Bps'
    }),
    graph('Lag in records', [[`sum by (link) (${lag})`, '{{link}}']]),
    graph('Partitions by state', [[`sum by (state) (${of('gregor_link_partitions', chosen)})`, '{{state}}']], {
      stacked: true
    }),
    graph(
      'Records that expired or diverged',
      [[`sum by (link, reason) (${rate('gregor_link_lost_records_total', chosen)})`, '{{link}}: {{reason}}']],
      { unit: 'cps' }
    )
  ]
})
