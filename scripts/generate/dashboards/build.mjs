// Builds Grafana dashboards from titles, queries and units. The layout is computed.

const datasource = { type: 'prometheus', uid: '${datasource}' }
const width = { stat: 4, graph: 12 }
const height = { stat: 4, graph: 8 }

/** Builds a series selector for the chosen brokers, as in `of('up')` or `of('some_metric', 'topic=""')`. */
export const of = (metric, more = '') => `${metric}{job=~"$job",instance=~"$instance"${more === '' ? '' : `,${more}`}}`

/** The rate of a counter over the interval that Grafana chooses for the time range. */
export const rate = (metric, more) => `rate(${of(metric, more)}[$__rate_interval])`

/**
 * The labels that identify one broker. The brokers of a host share an `instance` and differ in `node`. Prometheus renames
 * `node` to `exported_node` if the target has its own `node` label, as it often does in Kubernetes.
 */
export const brokerLabels = 'instance, node, exported_node'
export const brokerName = '{{instance}} {{node}} {{exported_node}}'

/** The 99th percentile of a histogram, over all selected brokers. */
export const p99 = (metric) => `histogram_quantile(0.99, sum by (le) (${rate(`${metric}_bucket`)}))`

/** A panel that shows a single number. The number turns orange at `warn`. It turns red at `alarm` or below `low`. */
export const stat = (title, expression, { unit = 'none', warn, alarm, low, about } = {}) => ({
  kind: 'stat',
  title,
  targets: [[expression, '']],
  unit,
  about,
  steps: [
    { color: low === undefined ? 'green' : 'red', value: null },
    ...(low === undefined ? [] : [{ color: 'green', value: low }]),
    ...(warn === undefined ? [] : [{ color: 'orange', value: warn }]),
    ...(alarm === undefined ? [] : [{ color: 'red', value: alarm }])
  ]
})

/** A time series panel. `targets` are pairs of query and legend. */
export const graph = (title, targets, { unit = 'short', stacked = false, max, about } = {}) => ({
  kind: 'graph',
  title,
  targets,
  unit,
  stacked,
  max,
  about
})

/** A row that serves as a section heading. */
export const row = (title) => ({ kind: 'row', title })

const query = (name, definition, options = {}) => ({
  name,
  label: name,
  type: 'query',
  datasource,
  query: { query: definition, refId: name },
  refresh: 2,
  sort: 1,
  ...options
})
const several = { multi: true, includeAll: true, allValue: '.*', current: { text: ['All'], value: ['$__all'] } }

/**
 * The variables that every dashboard has. A Prometheus job may also scrape other clusters and applications. For
 * `instance`, "All" therefore expands to the instances of the chosen cluster instead of a wildcard.
 */
const choices = [
  { name: 'datasource', label: 'datasource', type: 'datasource', query: 'prometheus', refresh: 1 },
  query('job', 'label_values(gregor_cluster_info, job)'),
  query('namespace', 'label_values(gregor_cluster_info{job=~"$job"}, namespace)', several),
  query('cluster', 'label_values(gregor_cluster_info{job=~"$job",namespace=~"$namespace"}, cluster_id)'),
  query('instance', 'label_values(gregor_cluster_info{job=~"$job",cluster_id=~"$cluster"}, instance)', {
    ...several,
    allValue: undefined
  })
]

/** An additional dashboard variable, whose options are the values of a metric's label. */
export const choice = (name, metric) => query(name, `label_values(${of(metric, `${name}!=""`)}, ${name})`, several)

/** Returns a dashboard in Grafana's JSON format. */
export function dashboard({ name, title, about, panels, more = [] }) {
  return {
    uid: `gregor-${name}`,
    title: `Gregor: ${title}`,
    description: about,
    tags: ['gregor'],
    editable: true,
    graphTooltip: 1,
    refresh: '10s',
    schemaVersion: 39,
    time: { from: 'now-30m', to: 'now' },
    timezone: 'browser',
    links: [
      { type: 'dashboards', tags: ['gregor'], title: 'Gregor', asDropdown: true, includeVars: true, keepTime: true }
    ],
    templating: { list: [...choices, ...more] },
    panels: laidOut(panels)
  }
}

/** Places panels from left to right, and starts a new row when the current row is full. */
function laidOut(panels) {
  let x = 0
  let y = 0
  let lineHeight = 0
  return panels.map((panel, index) => {
    const w = width[panel.kind] ?? 24
    const h = height[panel.kind] ?? 1
    if (x + w > 24 || (lineHeight !== 0 && lineHeight !== h)) {
      y += lineHeight
      x = 0
    }
    const gridPos = { x, y, w, h }
    x += w
    lineHeight = h
    return { id: index + 1, title: panel.title, gridPos, ...contents(panel) }
  })
}

function contents(panel) {
  if (panel.kind === 'row') return { type: 'row', collapsed: false, panels: [] }
  const shared = {
    ...(panel.about === undefined ? {} : { description: panel.about }),
    datasource,
    targets: panel.targets.map(([expr, legendFormat], index) => ({
      refId: String.fromCharCode(65 + index),
      datasource,
      expr,
      legendFormat,
      // A range query would keep showing the last value of a series that has disappeared.
      ...(panel.kind === 'stat' ? { instant: true } : { range: true })
    }))
  }
  return panel.kind === 'stat'
    ? { type: 'stat', ...shared, ...statLooks(panel) }
    : { type: 'timeseries', ...shared, ...graphLooks(panel) }
}

function statLooks({ unit, steps }) {
  // Without this mapping, a panel that has no data gets the color of its lowest threshold, which is usually green.
  const mappings = [{ type: 'special', options: { match: 'null', result: { text: 'No data', color: 'gray' } } }]
  return {
    fieldConfig: { defaults: { unit, mappings, thresholds: { mode: 'absolute', steps } }, overrides: [] },
    options: { reduceOptions: { calcs: ['lastNotNull'] }, colorMode: 'background', graphMode: 'none' }
  }
}

function graphLooks({ unit, stacked, max }) {
  const custom = {
    lineWidth: 1,
    fillOpacity: stacked ? 30 : 5,
    showPoints: 'never',
    ...(stacked ? { stacking: { mode: 'normal', group: 'A' } } : {})
  }
  return {
    fieldConfig: { defaults: { unit, min: 0, ...(max === undefined ? {} : { max }), custom }, overrides: [] },
    options: {
      legend: { displayMode: 'list', placement: 'bottom' },
      tooltip: { mode: 'multi', sort: 'desc' }
    }
  }
}
