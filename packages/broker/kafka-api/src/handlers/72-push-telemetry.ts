import { PushTelemetryApi } from '@gregor/protocol/messages/push-telemetry'
import { serve } from '../requests/api-registry.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'

/**
 * PushTelemetry: v0
 *
 * Behavior:
 * - Metrics of a client (KIP-714), as MetricsData of OTLP, are exported with those of this broker until the client is gone.
 * - UNKNOWN_SUBSCRIPTION_ID makes the client request its subscription again. TELEMETRY_TOO_LARGE: above telemetry.max.bytes.
 *   A push within the interval is THROTTLING_QUOTA_EXCEEDED, except the last one of a terminating client.
 */
export const pushTelemetryHandler = serve(
  PushTelemetryApi,
  ({ telemetry }: { readonly telemetry: ClientTelemetry }) => ({
    handle: (request, context) => ({ errorCode: telemetry.push(request, context) }),
    failed: ({ errorCode }) => ({ errorCode })
  })
)
