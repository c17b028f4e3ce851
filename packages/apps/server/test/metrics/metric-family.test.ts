import { describe, expect, test } from '@jest/globals'
import { MetricFamily } from '../../src/metrics/metric-family.ts'

const lines = (family: MetricFamily): string[] =>
  family
    .text(0)
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))

describe('a metric', () => {
  test('exists before its first update if it has no labels', () => {
    const family = new MetricFamily({ name: 'a_total', type: 'counter', help: 'What\nit \\ is' })
    expect(family.text(0)).toBe('# HELP a_total What\\nit \\\\ is\n# TYPE a_total counter\na_total 0\n')
  })

  test('can have a total alongside its labeled series', () => {
    const family = new MetricFamily({ name: 'a_total', type: 'counter', help: '', labels: ['topic'] })
    expect(lines(family)).toEqual([])
    family.counter().inc(5)
    family.counter({ topic: 'orders' }).inc(2)
    family.counter({ topic: 'orders' }).inc()
    expect(lines(family)).toEqual(['a_total 5', 'a_total{topic="orders"} 3'])
  })

  test('drops a removed series, and ignores later updates to it', () => {
    const family = new MetricFamily({ name: 'a', type: 'gauge', help: '', labels: ['topic', 'partition'] })
    const gone = family.gauge({ topic: 'a', partition: '1' })
    family.gauge({ topic: 'a', partition: '2' }).set(2)
    family.remove({ partition: '1', topic: 'a' })
    gone.set(1)
    expect(lines(family)).toEqual(['a{topic="a",partition="2"} 2'])
  })

  test('distinguishes label sets whose values concatenate to the same string', () => {
    const family = new MetricFamily({ name: 'a', type: 'gauge', help: '', labels: ['x', 'y'] })
    family.gauge({ x: 'ab', y: 'c' }).set(1)
    family.gauge({ x: 'a', y: 'bc' }).set(2)
    expect(lines(family)).toEqual(['a{x="ab",y="c"} 1', 'a{x="a",y="bc"} 2'])
  })

  test('escapes newlines and quotes in label values', () => {
    const family = new MetricFamily({ name: 'a', type: 'gauge', help: '', labels: ['dir'] })
    family.gauge({ dir: 'C:\\"x"\n' }).set(Number.NaN)
    expect(lines(family)).toEqual(['a{dir="C:\\\\\\"x\\"\\n"} NaN'])
  })

  test('exports a histogram with cumulative buckets', () => {
    const family = new MetricFamily({ name: 'h', type: 'histogram', help: '', buckets: [1, 10] })
    for (const value of [0.5, 1, 2, 100]) family.histogram().observe(value)
    expect(lines(family)).toEqual([
      'h_bucket{le="1"} 2',
      'h_bucket{le="10"} 3',
      'h_bucket{le="+Inf"} 4',
      'h_sum 103.5',
      'h_count 4'
    ])
  })

  test("exports a summary with Kafka's quantiles, a sum and a count", () => {
    const family = new MetricFamily({ name: 's', type: 'summary', help: '', labels: ['request'] })
    family.summary({ request: 'Fetch' }).observe(8)
    const reported = lines(family)
    expect(reported.slice(0, 6).map((line) => /quantile="([\d.]+)"/.exec(line)?.[1])).toEqual([
      '0.50',
      '0.75',
      '0.95',
      '0.98',
      '0.99',
      '0.999'
    ])
    expect(reported.slice(6)).toEqual(['s_sum{request="Fetch"} 8', 's_count{request="Fetch"} 1'])
  })

  test('exports a summary as a gauge, because Prometheus normalizes summary quantiles', () => {
    const family = new MetricFamily({ name: 's', type: 'summary', help: 'Time', labels: ['request'] })
    for (const request of ['Fetch', 'Produce']) family.summary({ request }).observe(8)
    const [gauge = '', sum, count] = family.text(0).split(/(?=# HELP)/)
    expect(gauge).toMatch(/^# HELP s Time\n# TYPE s gauge\ns\{request="Fetch",quantile="0\.50"\} 8/)
    expect(gauge.match(/quantile="0\.50"/g)).toHaveLength(2)
    expect(sum).toBe('# HELP s_sum Time\n# TYPE s_sum counter\ns_sum{request="Fetch"} 8\ns_sum{request="Produce"} 8\n')
    expect(count).toBe(
      '# HELP s_count Time\n# TYPE s_count counter\ns_count{request="Fetch"} 1\ns_count{request="Produce"} 1\n'
    )
  })
})
