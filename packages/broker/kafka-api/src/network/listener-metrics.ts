import type { Counter, Metrics } from '@gregor/base'
import { brokerMetrics } from '../metrics.ts'

export interface ListenerInstruments {
  readonly opened: Counter
  readonly closed: Counter
  readonly refused: Counter
  readonly killed: Counter
  readonly idle: Counter
  readonly logins: Counter
  readonly received: Counter
  readonly sent: Counter
  readonly authenticationsFailed: (reason: string) => Counter
}

export function listenerInstruments(metrics: Metrics, listener: string): ListenerInstruments {
  const labels = { listener }
  const sockets = socketLabels(listener)
  return {
    opened: metrics.counter(brokerMetrics.connectionsOpened, sockets),
    closed: metrics.counter(brokerMetrics.connectionsClosed, sockets),
    refused: metrics.counter(brokerMetrics.connectionsRefused, labels),
    killed: metrics.counter(brokerMetrics.connectionsKilled, labels),
    idle: metrics.counter(brokerMetrics.connectionsIdle, sockets),
    logins: metrics.counter(brokerMetrics.logins, sockets),
    received: metrics.counter(brokerMetrics.receivedBytes, sockets),
    sent: metrics.counter(brokerMetrics.sentBytes, sockets),
    authenticationsFailed: (reason) => metrics.counter(brokerMetrics.authenticationsFailed, { ...sockets, reason })
  }
}

/** A single event loop does the work that Kafka spreads across its network threads. */
function socketLabels(listener: string): { readonly listener: string; readonly networkProcessor: string } {
  return { listener, networkProcessor: '0' }
}

export interface ListenerLoad {
  readonly connections: number
  readonly requestsQueued: number
  readonly responsesQueued: number
  readonly bufferedBytes: number
  /**
   * The average delay of new connections. Delays caused by per-address limits are tracked separately from those caused
   * by listener or broker limits.
   */
  readonly waitMs: number
  readonly addressWaitMs: number
}

export function registerListenerGauges(metrics: Metrics, listener: string, look: () => ListenerLoad): void {
  const labels = { listener }
  const connections = metrics.gauge(brokerMetrics.connections, socketLabels(listener))
  const requests = metrics.gauge(brokerMetrics.requestQueueSize, labels)
  const responses = metrics.gauge(brokerMetrics.responseQueueSize, labels)
  const buffered = metrics.gauge(brokerMetrics.bufferedBytes, labels)
  const waits = metrics.gauge(brokerMetrics.connectionWait, labels)
  const addressWaits = metrics.gauge(brokerMetrics.addressWait, labels)
  metrics.onScrape(() => {
    const load = look()
    connections.set(load.connections)
    requests.set(load.requestsQueued)
    responses.set(load.responsesQueued)
    buffered.set(load.bufferedBytes)
    waits.set(load.waitMs)
    addressWaits.set(load.addressWaitMs)
  })
}
