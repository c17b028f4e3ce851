import { sum } from '@gregor/admin/health'
import { type HttpNode, type HttpRequest, permissions } from '@gregor/http'
import { combined, timesOf, valuesAt } from '../vitals/history.ts'
import { clusterVitals } from '../vitals/index.ts'
import type { ChartName, ChartsResponse, OverviewResponse, TrendName } from './responses.ts'

const chartNames: readonly ChartName[] = [
  'bytesIn',
  'bytesOut',
  'recordsIn',
  'replicationIn',
  'produceP99',
  'lagSeconds',
  'busy',
  'memory'
]

export async function charts({ node, caller }: HttpRequest): Promise<ChartsResponse> {
  caller.require(permissions.cluster.describe)
  await node.part(clusterVitals).read()
  const { histories } = node.part(clusterVitals)
  const timesMs = timesOf([...histories.values()], node.clock.wallMs())
  const brokers = Array.from(histories, ([id, history]) => {
    const series = Object.fromEntries(chartNames.map((name) => [name, valuesAt(timesMs, history, name)]))
    return { id, series: series as Record<ChartName, (number | null)[]> }
  })
  return {
    timesMs,
    brokers: brokers.filter(({ series }) => series.busy.some((value) => value !== null)).sort((a, b) => a.id - b.id)
  }
}

/** Traffic is summed over all brokers. For latency and lag, the highest value on any broker is used. */
export function trendsOf(node: HttpNode): NonNullable<OverviewResponse['trends']> {
  const histories = [...node.part(clusterVitals).histories.values()]
  const timesMs = timesOf(histories, node.clock.wallMs())
  const lines = (name: TrendName) => histories.map((history) => valuesAt(timesMs, history, name))
  const worst = (values: number[]): number => Math.max(...values)
  return {
    bytesIn: combined(lines('bytesIn'), sum),
    bytesOut: combined(lines('bytesOut'), sum),
    produceP99: combined(lines('produceP99'), worst),
    lagSeconds: combined(lines('lagSeconds'), worst)
  }
}
