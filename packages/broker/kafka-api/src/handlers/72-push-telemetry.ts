import { PushTelemetryApi } from '@gregor/protocol/messages/push-telemetry'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * PushTelemetry: v0
 *
 * Behavior:
 * - A client pushes its metrics in the OTLP MetricsData format (KIP-714). The broker exports them along with its own
 *   until the client is gone.
 * - UNKNOWN_SUBSCRIPTION_ID makes the client request its subscription again. A push larger than telemetry.max.bytes
 *   gets TELEMETRY_TOO_LARGE. A push that arrives before the interval has passed gets THROTTLING_QUOTA_EXCEEDED, except
 *   for the final push of a terminating client.
 */
export const pushTelemetryHandler = serve(PushTelemetryApi, ({ telemetry }: PortsOf<'telemetry'>) => ({
  handle: (request, context) => ({ errorCode: telemetry.push(request, context) }),
  failed: ({ errorCode }) => ({ errorCode })
}))
