import { randomUuid, ZERO_TOPIC_ID, type Clock, type Logger, type Metrics, type Random } from '@gregor/base'
import {
  clientMetricsSubscriptions,
  ConfigResourceType,
  type BrokerConfigValues,
  type ClientMetricsSubscription
} from '@gregor/config'
import { CompressionCodec, decompress, ErrorCode, isCompressionCodec, ProtocolError } from '@gregor/protocol'
import type {
  GetTelemetrySubscriptionsRequest,
  GetTelemetrySubscriptionsResponseInput
} from '@gregor/protocol/messages/get-telemetry-subscriptions'
import type { PushTelemetryRequest } from '@gregor/protocol/messages/push-telemetry'
import { brokerMetrics } from '../metrics.ts'
import type { MetadataSource } from '../ports.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { ClientInstances } from './client-instances.ts'
import { ClientSeries } from './client-series.ts'
import type { ClientSoftwareNames } from './client-software.ts'
import { decodeMetricsData } from './otlp.ts'
import { requestedMetrics, type ClientAttributes } from './subscription.ts'

export interface ClientTelemetryOptions {
  readonly metadata: MetadataSource
  readonly metrics: Metrics
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly software: ClientSoftwareNames
  readonly settings: Pick<BrokerConfigValues, 'telemetry.max.bytes' | 'metrics.client.series.max'>
}

/** The order matches Kafka's order of preference. */
const compressionTypes = [CompressionCodec.ZSTD, CompressionCodec.LZ4, CompressionCodec.GZIP, CompressionCodec.SNAPPY]
/** The maximum number of tracked clients. Kafka uses the same limit. */
const CLIENTS_MAX = 16_384
/** After decompression, a push may be up to this many times as large as `telemetry.max.bytes`. */
const EXPANSION_MAX = 4

/** Receives the metrics that clients push (KIP-714), and exports them along with this broker's metrics. */
export class ClientTelemetry {
  readonly #options: ClientTelemetryOptions
  readonly #instances: ClientInstances
  readonly #series: ClientSeries
  #subscriptions: readonly ClientMetricsSubscription[] | undefined
  /** Incremented whenever the subscriptions change. */
  #epoch = 0

  constructor(options: ClientTelemetryOptions) {
    const { metadata, metrics, clock, settings } = options
    this.#options = options
    this.#series = new ClientSeries(metrics, settings['metrics.client.series.max'])
    this.#instances = new ClientInstances({ countMax: CLIENTS_MAX, onGone: (id) => this.#series.forget(id) })
    metadata.onDelta(({ configs }) => {
      if (!configs.some(({ type }) => type === ConfigResourceType.clientMetrics)) return
      this.#subscriptions = undefined
      this.#epoch++
    })
    const clients = metrics.gauge(brokerMetrics.telemetryClients)
    const series = metrics.gauge(brokerMetrics.telemetrySeries)
    const dropped = metrics.counter(brokerMetrics.telemetryDropped)
    let counted = 0
    metrics.onScrape(() => {
      this.#instances.expire(clock.monotonicMs())
      clients.set(this.#instances.size)
      series.set(this.#series.size)
      dropped.inc(this.#series.dropped - counted)
      counted = this.#series.dropped
    })
  }

  /** Whether there is any client metrics subscription. */
  get wanted(): boolean {
    return this.#known().length > 0
  }

  subscription(
    request: GetTelemetrySubscriptionsRequest,
    context: RequestContext
  ): GetTelemetrySubscriptionsResponseInput {
    const { clock, random, settings } = this.#options
    const clientInstanceId = request.clientInstanceId === ZERO_TOPIC_ID ? randomUuid(random) : request.clientInstanceId
    const find = () => requestedMetrics(this.#known(), this.#attributes(clientInstanceId, context))
    const response = this.#instances.subscribe(clientInstanceId, find, {
      epoch: this.#epoch,
      nowMs: clock.monotonicMs()
    })
    if (typeof response === 'number') return noSubscription(response)
    return {
      errorCode: ErrorCode.NONE,
      clientInstanceId,
      subscriptionId: response.subscriptionId,
      acceptedCompressionTypes: compressionTypes,
      pushIntervalMs: response.pushIntervalMs,
      telemetryMaxBytes: settings['telemetry.max.bytes'],
      deltaTemporality: true,
      requestedMetrics: response.metrics
    }
  }

  /** Stores the pushed metrics and returns the error code for the response. */
  push(request: PushTelemetryRequest, context: RequestContext): number {
    const { clientInstanceId: instanceId, subscriptionId, terminating, compressionType } = request
    if (instanceId === ZERO_TOPIC_ID) return ErrorCode.INVALID_REQUEST
    const attributes = this.#attributes(instanceId, context)
    const push = {
      instanceId,
      subscriptionId,
      terminating,
      epoch: this.#epoch,
      nowMs: this.#options.clock.monotonicMs()
    }
    const refused = this.#instances.push(push, () => requestedMetrics(this.#known(), attributes))
    if (refused !== ErrorCode.NONE) return refused
    if (!isCompressionCodec(compressionType)) {
      this.#instances.refused(instanceId)
      return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    }
    return this.#recordMetrics(request.metrics, compressionType, attributes)
  }

  #recordMetrics(metrics: Buffer, codec: CompressionCodec, attributes: ClientAttributes): number {
    const { settings, logger } = this.#options
    const bytesMax = settings['telemetry.max.bytes']
    if (metrics.length > bytesMax) return ErrorCode.TELEMETRY_TOO_LARGE
    if (metrics.length === 0) return ErrorCode.NONE
    try {
      this.#series.record(attributes, decodeMetricsData(decompress(codec, metrics, bytesMax * EXPANSION_MAX)))
      return ErrorCode.NONE
    } catch (error) {
      if (error instanceof ProtocolError && error.code === ErrorCode.MESSAGE_TOO_LARGE)
        return ErrorCode.TELEMETRY_TOO_LARGE
      logger.debug({ err: error, clientId: attributes.client_id }, 'Cannot decode the metrics that a client pushed')
      return ErrorCode.INVALID_RECORD
    }
  }

  #known(): readonly ClientMetricsSubscription[] {
    this.#subscriptions ??= clientMetricsSubscriptions(this.#options.metadata.image)
    return this.#subscriptions
  }

  #attributes(instanceId: string, { connection, clientId }: RequestContext): ClientAttributes {
    const { name, version } = this.#options.software.of(connection)
    return {
      client_instance_id: instanceId,
      client_id: clientId,
      client_software_name: name,
      client_software_version: version,
      client_source_address: connection.remoteAddress,
      client_source_port: String(connection.remotePort)
    }
  }
}

/** The response for a client without a subscription. */
export function noSubscription(errorCode: number): GetTelemetrySubscriptionsResponseInput {
  return {
    errorCode,
    clientInstanceId: ZERO_TOPIC_ID,
    subscriptionId: 0,
    acceptedCompressionTypes: [],
    pushIntervalMs: 0,
    telemetryMaxBytes: 0,
    deltaTemporality: false,
    requestedMetrics: []
  }
}
