import { PushTelemetryApi } from '@gregor/protocol/messages/push-telemetry'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * PushTelemetry: v0
 *
 * Behavior:
 * - A client's metrics (KIP-714), in the OTLP MetricsData format, are exported along with the broker's metrics until
 *   the client is gone.
 * - UNKNOWN_SUBSCRIPTION_ID makes the client request its subscription again. A push above telemetry.max.bytes gets
 *   TELEMETRY_TOO_LARGE. A push within the interval gets THROTTLING_QUOTA_EXCEEDED, except for the final push of a
 *   terminating client.
 */
export const pushTelemetryHandler = serve(PushTelemetryApi, ({ telemetry }: PortsOf<'telemetry'>) => ({
  handle: (request, context) => ({ errorCode: telemetry.push(request, context) }),
  failed: ({ errorCode }) => ({ errorCode })
}))
