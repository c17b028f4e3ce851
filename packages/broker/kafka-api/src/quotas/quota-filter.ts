import type { QuotaEntity, QuotaEntityType } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ComponentData, DescribeClientQuotasRequest } from '@gregor/protocol/messages/describe-client-quotas'
import type { Failure } from '../requests/handler.ts'

/** How an entity matches a filter (KIP-546). */
const MatchType = { exact: 0, default: 1, specified: 2 } as const

const entityTypes: ReadonlySet<string> = new Set<QuotaEntityType>(['user', 'client-id', 'ip'])

/** Whether an entity matches the filter. A strict filter excludes entities that have additional entity types. */
export function findsQuotas({ components, strict }: DescribeClientQuotasRequest, entity: QuotaEntity): boolean {
  if (strict && entity.size !== components.length) return false
  return components.every(({ entityType, matchType, match }) =>
    matchType === MatchType.specified ? entity.has(entityType) : entity.get(entityType) === match
  )
}

/** Returns the error that Kafka gives for an invalid filter. */
export function filterProblem({ components }: DescribeClientQuotasRequest): Failure | undefined {
  const types = new Set<string>()
  for (const component of components) {
    const { entityType } = component
    if (entityType === '') return invalid('Invalid empty entity type.')
    if (types.has(entityType)) {
      return invalid(`Entity type ${entityType} cannot appear more than once in the filter.`)
    }
    if (!entityTypes.has(entityType)) {
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: `Unsupported entity type ${entityType}` }
    }
    const problem = matchProblem(component)
    if (problem !== undefined) return invalid(problem)
    types.add(entityType)
  }
  if (!types.has('ip') || types.size === 1) return undefined
  return invalid(
    'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.'
  )
}

const invalid = (errorMessage: string): Failure => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage })

function matchProblem({ matchType, match }: ComponentData): string | undefined {
  switch (matchType) {
    case MatchType.exact:
      return match === null ? 'Request specified MATCH_TYPE_EXACT, but set match string to null.' : undefined
    case MatchType.default:
      return match === null ? undefined : 'Request specified MATCH_TYPE_DEFAULT, but also specified a match string.'
    case MatchType.specified:
      return match === null ? undefined : 'Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.'
    default:
      return `Unknown match type ${matchType}`
  }
}
