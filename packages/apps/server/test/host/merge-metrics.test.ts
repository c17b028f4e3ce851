import { expect, test } from '@jest/globals'
import { metricTables } from '../../src/metric-tables.ts'
import { mergeMetrics } from '../../src/host/merge-metrics.ts'
import { nodeClock } from '../../src/io/node-ports.ts'
import { createPrometheusMetrics } from '../../src/io/monitoring/prometheus.ts'

test('each metric family appears once and contains the series from all processes', () => {
  const text = (requests: number): string => `# HELP requests_total Requests, as in {api="Fetch"}.
# TYPE requests_total counter
requests_total{api="Fetch",user="a \\"b\\""} ${requests}
requests_total ${requests}

# HELP empty Nothing yet.
# TYPE empty gauge
`
  const onlyThere = '# HELP pushed By a client.\n# TYPE pushed gauge\npushed 1.5e-7\n'
  expect(
    mergeMetrics([
      { node: 1, text: text(3) },
      { node: 102, text: text(4) + onlyThere }
    ])
  ).toBe(`# HELP requests_total Requests, as in {api="Fetch"}.
# TYPE requests_total counter
requests_total{node="1",api="Fetch",user="a \\"b\\""} 3
requests_total{node="1"} 3
requests_total{node="102",api="Fetch",user="a \\"b\\""} 4
requests_total{node="102"} 4
# HELP empty Nothing yet.
# TYPE empty gauge
# HELP pushed By a client.
# TYPE pushed gauge
pushed{node="102"} 1.5e-7
`)
})

test('merging preserves the series of every broker, and no metric defines its own "node" label', async () => {
  const { text } = await createPrometheusMetrics({ tables: metricTables, clock: nodeClock, ofProcess: true }).scrape()
  const seriesOf = (metrics: string): string[] => metrics.split('\n').filter((line) => /^[^#]/.test(line))
  const merged = seriesOf(mergeMetrics([{ node: 7, text }]))
  expect(merged).toHaveLength(seriesOf(text).length)
  expect(merged.filter((line) => line.split('node="').length !== 2)).toEqual([])
  expect(
    metricTables.flatMap((table) => Object.values(table)).filter(({ labels }) => labels?.includes('node'))
  ).toEqual([])
})
