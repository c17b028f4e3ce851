import { GetTelemetrySubscriptionsApi } from '@gregor/protocol/messages/get-telemetry-subscriptions'
import { serve } from '../requests/api-registry.ts'
import { noSubscription, type ClientTelemetry } from '../telemetry/client-telemetry.ts'

/**
 * GetTelemetrySubscriptions: v0
 *
 * Behavior:
 * - Tells a client which metrics to push, and how often (KIP-714), combining all matching CLIENT_METRICS configs. A
 *   client without an instance id gets one.
 * - A client that repeats the request within its interval gets THROTTLING_QUOTA_EXCEEDED, unless its last push was
 *   rejected.
 */
export const getTelemetrySubscriptionsHandler = serve(
  GetTelemetrySubscriptionsApi,
  ({ telemetry }: { readonly telemetry: ClientTelemetry }) => ({
    handle: (request, context) => telemetry.subscription(request, context),
    failed: ({ errorCode }) => noSubscription(errorCode)
  })
)
