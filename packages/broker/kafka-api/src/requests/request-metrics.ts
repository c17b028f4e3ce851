import type { Counter, MetricDefinition, Metrics, Summary } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import { brokerMetrics } from '../metrics.ts'
import type { ServedApi } from './api-registry.ts'
import type { RequestTimes } from './request-times.ts'

interface ApiInstruments {
  readonly total: Summary
  readonly queue: Summary
  readonly local: Summary
  readonly remote: Summary
  readonly responseQueue: Summary
  readonly send: Summary
  readonly bytes: Summary
  readonly byVersion: (Counter | undefined)[]
  readonly byError: Map<number, Counter>
}

/** Counts completed requests. The metric instruments are cached by API, version and error code. */
export class RequestMetrics {
  private readonly metrics: Metrics
  private readonly instruments = new Map<number, ApiInstruments>()

  constructor(metrics: Metrics) {
    this.metrics = metrics
  }

  /** Called when the handler has returned a response. */
  answered(served: ServedApi, version: number, response: unknown): void {
    const instruments = this.of(served)
    this.requests(served, instruments, version).inc()
    let fine = 0
    for (const code of errorCodesOf(served, response)) {
      if (code === 0) fine++
      else this.errors(served, instruments, code).inc()
    }
    if (fine > 0) this.errors(served, instruments, 0).inc(fine)
  }

  /** Called after the response is sent at `sentMs`. Also called for a request that has no response. */
  sent(
    served: ServedApi,
    times: RequestTimes,
    { bytes, sentMs }: { readonly bytes: number; readonly sentMs: number }
  ): void {
    const instruments = this.of(served)
    instruments.total.observe(sentMs - times.takenMs)
    instruments.queue.observe(times.startedMs - times.takenMs)
    instruments.local.observe(times.handledMs - times.startedMs)
    instruments.remote.observe(times.respondedMs - times.handledMs)
    instruments.responseQueue.observe(times.leftMs - times.respondedMs)
    instruments.send.observe(sentMs - times.leftMs)
    instruments.bytes.observe(bytes)
  }

  private of({ api }: ServedApi): ApiInstruments {
    let instruments = this.instruments.get(api.key)
    if (instruments === undefined) {
      const summary = (definition: MetricDefinition): Summary => this.metrics.summary(definition, { request: api.name })
      instruments = {
        total: summary(brokerMetrics.totalTime),
        queue: summary(brokerMetrics.queueTime),
        local: summary(brokerMetrics.localTime),
        remote: summary(brokerMetrics.remoteTime),
        responseQueue: summary(brokerMetrics.responseQueueTime),
        send: summary(brokerMetrics.sendTime),
        bytes: summary(brokerMetrics.requestBytes),
        byVersion: [],
        byError: new Map()
      }
      this.instruments.set(api.key, instruments)
    }
    return instruments
  }

  private requests({ api }: ServedApi, { byVersion }: ApiInstruments, version: number): Counter {
    return (byVersion[version] ??= this.metrics.counter(brokerMetrics.requests, {
      request: api.name,
      version: String(version)
    }))
  }

  private errors({ api }: ServedApi, { byError }: ApiInstruments, code: number): Counter {
    let counter = byError.get(code)
    if (counter === undefined) {
      counter = this.metrics.counter(brokerMetrics.errors, { request: api.name, error: errorInfo(code).name })
      byError.set(code, counter)
    }
    return counter
  }
}

function errorCodesOf({ handler }: ServedApi, response: unknown): Iterable<number> {
  if (response === undefined) return []
  if (handler.errorCodes !== undefined) return handler.errorCodes(response)
  const { errorCode } = response as { readonly errorCode?: number }
  return errorCode === undefined ? [] : [errorCode]
}
