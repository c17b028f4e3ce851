export {
  allQuotas,
  type EntityQuotas,
  type QuotaEntity,
  quotaEntityText,
  type QuotaEntityType,
  type QuotaKey,
  quotaRecord,
  QUOTA_RESOURCE_TYPE,
  quotasOf
} from './client-quotas.ts'
export { type ClientQuota, type QuotaClient, QuotaRules } from './quota-rules.ts'
