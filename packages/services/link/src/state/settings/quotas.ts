import { groupBy } from '@gregor/base'
import { checked, type Cluster } from '@gregor/client'
import { kinds, type Setting } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { DescribeClientQuotasApi } from '@gregor/protocol/messages/describe-client-quotas'

/** Returns undefined if the source does not show its quotas, as before Kafka 2.6 (KIP-546). */
export async function readQuotas(cluster: Cluster): Promise<Setting[] | undefined> {
  if (!(await cluster.any()).served.has(DescribeClientQuotasApi.key)) return undefined
  const request = { components: [], strict: false }
  const { errorCode, errorMessage, entries } = await cluster.request(DescribeClientQuotasApi, request)
  if (refusals.includes(errorCode)) return undefined
  checked(errorCode, 'the quotas cannot be read', errorMessage)
  return (entries ?? []).flatMap(({ entity, values }) => {
    const named = new Map(entity.map(({ entityType, entityName }) => [entityType, entityName]))
    return values.map(({ key, value }) => kinds.quotas.record(named, key, value))
  })
}

/** A hosted source may list the request, but not allow it. */
const refusals: readonly number[] = [
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.UNSUPPORTED_VERSION
]

/** Returns the quotas that this cluster would not accept from an operator, with the reason for each. */
export async function invalidQuotas(local: Cluster, quotas: readonly Setting[]): Promise<Map<Setting, string>> {
  const invalid = new Map<Setting, string>()
  // A request may name an entity only once.
  for (const sameKey of groupBy(quotas, ({ key }) => key).values()) {
    const entries = sameKey.map((quota) => {
      const [entity, key, value] = kinds.quotas.read(quota)
      const names = Array.from(entity, ([entityType, entityName]) => ({ entityType, entityName }))
      return { entity: names, ops: [{ key, value: value!, remove: false }] }
    })
    const response = await local.request(AlterClientQuotasApi, { entries, validateOnly: true })
    for (const [index, { errorCode, errorMessage }] of response.entries.entries())
      if (errorCode === ErrorCode.INVALID_REQUEST) invalid.set(sameKey[index]!, errorMessage ?? 'invalid')
      else checked(errorCode, 'a quota', errorMessage)
  }
  return invalid
}

/** Returns text like `producer_byte_rate=1000 of user alice`. */
export function quotaText(quota: Setting): string {
  const [entity, key, value] = kinds.quotas.read(quota)
  const names = Array.from(entity, ([type, name]) => (name === null ? `the default ${type}` : `${type} ${name}`))
  return `${key}${value === undefined ? '' : `=${value}`} of ${names.join(' with ')}`
}
