import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { serve } from '../requests/api-registry.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'

/**
 * AlterClientQuotas: v0-1
 *
 * Behavior:
 * - The active controller sets and removes quotas (KIP-546), atomically per entity. It responds once all live brokers
 *   enforce them, or after one second.
 * - An entity of type ip must be an IP address. Unlike in Kafka, host names are rejected.
 *
 * Version notes:
 * - v1: flexible
 */
export const alterClientQuotasHandler = serve(AlterClientQuotasApi, (ports: ForwardPorts) => ({
  handle: (request, context) => forwardRequest(ports, AlterClientQuotasApi, request, context),
  failed: (failure, { entries }) => ({ entries: entries.map(({ entity }) => ({ entity, ...failure })) }),
  errorCodes: ({ entries }) => entries.map(({ errorCode }) => errorCode)
}))
