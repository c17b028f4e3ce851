import type { ChartName } from '@gregor/console-api/responses'
import { durationText, roughCountText, sizeText } from '../../ui/index.ts'

export interface Measure {
  readonly title: string
  readonly text: (value: number) => string
  /** The minimum range of the y-axis, which keeps noise from looking like a trend. */
  readonly least: number
  /** Axis tick intervals, for units that are not decimal. */
  readonly steps?: number[]
}

const bytes = { text: sizeText, least: 1024, steps: Array.from({ length: 50 }, (_, power) => 2 ** power) }
const byteRate = { ...bytes, text: (value: number) => `${sizeText(value)}/s` }
const stepsWithinDay = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600]
const secondSteps = [...stepsWithinDay, ...bytes.steps.map((days) => days * 86_400)]

export const measures: Readonly<Record<ChartName, Measure>> = {
  bytesIn: { title: 'Bytes in', ...byteRate },
  bytesOut: { title: 'Bytes out', ...byteRate },
  produceP99: { title: 'Produce time, p99', text: durationText, least: 10 },
  lagSeconds: {
    title: 'Highest group lag',
    text: (seconds) => (seconds < 0.5 ? '0 s' : durationText(Math.round(seconds) * 1000)),
    least: 10,
    steps: secondSteps
  },
  recordsIn: { title: 'Records in', text: (value) => `${roughCountText(value)}/s`, least: 10 },
  replicationIn: { title: 'Replicated from leaders', ...byteRate },
  busy: { title: 'Event-loop utilization', text: (share) => `${Math.round(share * 100)} %`, least: 1 },
  memory: { title: 'Memory', ...bytes }
}
