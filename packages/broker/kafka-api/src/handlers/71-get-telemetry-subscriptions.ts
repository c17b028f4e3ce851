import { GetTelemetrySubscriptionsApi } from '@gregor/protocol/messages/get-telemetry-subscriptions'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { noSubscription } from '../telemetry/client-telemetry.ts'

/**
 * GetTelemetrySubscriptions: v0
 *
 * Behavior:
 * - Tells a client which metrics to push and how often (KIP-714), based on all matching CLIENT_METRICS configs. If the
 *   client has no instance id, the broker assigns one.
 * - A client that repeats the request within its interval gets THROTTLING_QUOTA_EXCEEDED, unless its last push was
 *   rejected.
 */
export const getTelemetrySubscriptionsHandler = serve(
  GetTelemetrySubscriptionsApi,
  ({ telemetry }: PortsOf<'telemetry'>) => ({
    handle: (request, context) => telemetry.subscription(request, context),
    failed: ({ errorCode }) => noSubscription(errorCode)
  })
)
