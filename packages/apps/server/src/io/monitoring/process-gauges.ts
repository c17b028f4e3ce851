import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { performance, type EventLoopUtilization } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import { type Metrics, untilNextTick } from '@gregor/base'
import { alignedBufferBytes } from '@gregor/log'
import { processMetrics } from '../../metrics/process-metrics.ts'
import { nodeClock } from '../node-ports.ts'

/** The minimum averaging window, regardless of the scrape frequency. */
const WINDOW_MS = 10_000
const DELAY_SAMPLE_MS = 200

/** The broker state, using Kafka's numbering. */
export type BrokerState = 1 | 3 | 6

export interface ProcessFacts {
  readonly state: () => BrokerState
  readonly lostLogLines: () => number
}

/** Returns a function that stops updating the gauges. */
export function registerProcessGauges(metrics: Metrics, { state, lostLogLines }: ProcessFacts): () => void {
  const brokerState = metrics.gauge(processMetrics.brokerState)
  const lost = metrics.counter(processMetrics.lostLogLines)
  let counted = 0
  metrics.onScrape(() => {
    brokerState.set(state())
    lost.inc(lostLogLines() - counted)
    counted = lostLogLines()
  })
  trackIdleRatio(metrics)
  trackMemory(metrics)
  trackDiskBytes(metrics)
  return trackDelays(metrics)
}

function trackIdleRatio(metrics: Metrics): void {
  const idle = [processMetrics.handlerIdle, processMetrics.networkIdle, processMetrics.networkIdleUnsuffixed].map(
    (definition) => metrics.gauge(definition)
  )
  const busySeconds = metrics.counter(processMetrics.loopBusy)
  let counted = 0
  let earlier: EventLoopUtilization | undefined
  let latest = performance.eventLoopUtilization()
  metrics.onScrape(() => {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, earlier ?? latest)
    for (const gauge of idle) gauge.set(1 - utilization)
    busySeconds.inc((now.active - counted) / 1000)
    counted = now.active
    if (now.active + now.idle - latest.active - latest.idle < WINDOW_MS) return
    earlier = latest
    latest = now
  })
}

function trackDelays(metrics: Metrics): () => void {
  const delay = metrics.histogram(processMetrics.loopDelay)
  let timer: NodeJS.Timeout
  const poll = (): void => {
    const waitMs = untilNextTick(nodeClock, DELAY_SAMPLE_MS)
    const dueMs = performance.now() + waitMs
    timer = setTimeout(() => {
      delay.observe(Math.max(0, performance.now() - dueMs) / 1000)
      poll()
    }, waitMs).unref()
  }
  poll()
  return () => clearTimeout(timer)
}

function trackMemory(metrics: Metrics): void {
  const of = (kind: string) => metrics.gauge(processMetrics.memoryBytes, { kind })
  const resident = of('resident')
  const heap = of('heap')
  const buffers = of('buffers')
  const other = of('other')
  const limit = metrics.gauge(processMetrics.memoryLimit)
  const heapLimit = metrics.gauge(processMetrics.heapLimit)
  metrics.onScrape(() => {
    const usage = process.memoryUsage()
    resident.set(usage.rss)
    heap.set(usage.heapTotal)
    const bufferBytes = usage.arrayBuffers + alignedBufferBytes()
    buffers.set(bufferBytes)
    other.set(Math.max(0, usage.external - bufferBytes))
    limit.set(memoryLimit())
    heapLimit.set(getHeapStatistics().heap_size_limit)
  })
}

/** Without a container limit, Node reports either 0 or a value larger than the host's memory. */
function memoryLimit(): number {
  const constrained = process.constrainedMemory?.() ?? 0
  return constrained > 0 ? Math.min(constrained, totalmem()) : totalmem()
}

/** Reads the values synchronously from an in-memory kernel file. The gauges stay at 0 if the file does not exist. */
function trackDiskBytes(metrics: Metrics): void {
  const read = metrics.gauge(processMetrics.diskReadBytes)
  const written = metrics.gauge(processMetrics.diskWriteBytes)
  metrics.onScrape(() => {
    const text = procIo()
    read.set(Number(/^read_bytes: (\d+)$/m.exec(text)?.[1] ?? 0))
    written.set(Number(/^write_bytes: (\d+)$/m.exec(text)?.[1] ?? 0))
  })
}

function procIo(): string {
  try {
    return readFileSync('/proc/self/io', 'utf8')
  } catch {
    return ''
  }
}
