import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { serve } from '../requests/api-registry.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'

/**
 * AlterClientQuotas: v0-1
 *
 * Behavior:
 * - The active controller sets and removes quotas (KIP-546), all of an entity or none. It answers when all live brokers limit
 *   clients by them, or after a second.
 * - An entity of type ip is an address. Unlike in Kafka, names of hosts are refused.
 *
 * Version notes:
 * - v1: flexible
 */
export const alterClientQuotasHandler = serve(AlterClientQuotasApi, (ports: ForwardPorts) => ({
  handle: (request, context) => forwardRequest(ports, AlterClientQuotasApi, request, context),
  failed: (failure, { entries }) => ({ entries: entries.map(({ entity }) => ({ entity, ...failure })) }),
  errorCodes: ({ entries }) => entries.map(({ errorCode }) => errorCode)
}))
