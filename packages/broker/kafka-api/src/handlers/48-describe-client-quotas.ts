import { allQuotas } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeClientQuotasApi } from '@gregor/protocol/messages/describe-client-quotas'
import { filterProblem, findsQuotas } from '../quotas/quota-filter.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DescribeClientQuotas: v0-1
 *
 * Behavior:
 * - Returns the quotas that this broker applies to the entities that match the filter (KIP-546).
 *
 * Version notes:
 * - v1: flexible
 */
export const describeClientQuotasHandler = serve(DescribeClientQuotasApi, ({ metadata }: PortsOf<'metadata'>) => ({
  handle: (request) => {
    const problem = filterProblem(request)
    if (problem !== undefined) return { ...problem, entries: null }
    const found = [...allQuotas(metadata.image)].filter(({ entity }) => findsQuotas(request, entity))
    const entries = found.map(({ entity, limits }) => ({
      entity: Array.from(entity, ([entityType, entityName]) => ({ entityType, entityName })),
      values: Array.from(limits, ([key, value]) => ({ key, value }))
    }))
    return { errorCode: ErrorCode.NONE, errorMessage: '', entries }
  },
  failed: (failure) => ({ ...failure, entries: null })
}))
