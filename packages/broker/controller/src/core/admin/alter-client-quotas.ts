import {
  type EntityQuotas,
  isAddress,
  kinds,
  type MetadataRecord,
  type QuotaEntity,
  quotaEntityText,
  type QuotaEntityType,
  type QuotaKey,
  quotasOf
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasResponseInput,
  OpData
} from '@gregor/protocol/messages/alter-client-quotas'
import { type Outcome, REQUEST_RECORDS_MAX } from '../outcome.ts'
import type { ControllerState } from '../state.ts'
import { repeated } from './create-topics.ts'

/** The allowed range of a quota value. Every value must also be greater than 0. */
interface Range {
  readonly type: string
  readonly max: number
  readonly whole: boolean
}

const long: Range = { type: 'LONG', max: 2 ** 63, whole: true }
const int: Range = { type: 'INT', max: 2 ** 31 - 1, whole: true }
const double: Range = { type: 'DOUBLE', max: Number.MAX_VALUE, whole: false }

const ofClients: ReadonlyMap<string, Range> = new Map<QuotaKey, Range>([
  ['producer_byte_rate', long],
  ['consumer_byte_rate', long],
  ['request_percentage', double],
  ['controller_mutation_rate', double]
])
const ofAddresses: ReadonlyMap<string, Range> = new Map<QuotaKey, Range>([['connection_creation_rate', int]])

const rangesOf: ReadonlyMap<string, ReadonlyMap<string, Range>> = new Map<QuotaEntityType, ReadonlyMap<string, Range>>([
  ['user', ofClients],
  ['client-id', ofClients],
  ['ip', ofAddresses]
])

/** Kafka's tolerance for integer quotas, which arrive as floating-point numbers. */
const FRACTION_MAX = 1e-6

/** AlterClientQuotas (49): sets and removes quotas, atomically for each entity (KIP-546). */
export function alterClientQuotas(
  { image }: Pick<ControllerState, 'image'>,
  { entries, validateOnly }: AlterClientQuotasRequest
): Outcome<AlterClientQuotasResponseInput> {
  const entities = entries.map(
    ({ entity }) => new Map(entity.map(({ entityType, entityName }) => [entityType, entityName]))
  )
  const twice = repeated(entities.map(quotaEntityText))
  const records: MetadataRecord[] = []
  const results = entries.map(({ entity, ops }, index) => {
    const known = quotasOf(image, entities[index]!)
    const problem =
      (known.entity.size < entity.length ? 'Invalid client quota entity: duplicate entity type' : undefined) ??
      (twice.has(quotaEntityText(known.entity)) ? 'Ignoring duplicate entity' : undefined) ??
      entityProblem(known.entity) ??
      changesProblem(known.entity, ops)
    if (problem !== undefined) return { entity, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: problem }
    records.push(...changesOf(known, ops))
    return { entity, errorCode: ErrorCode.NONE, errorMessage: null }
  })
  if (records.length > REQUEST_RECORDS_MAX) {
    const errorMessage = `A request can change at most ${REQUEST_RECORDS_MAX} quotas`
    const rejected = entries.map(({ entity }) => ({ entity, errorCode: ErrorCode.INVALID_REQUEST, errorMessage }))
    return { records: [], response: { entries: rejected } }
  }
  return { records: validateOnly ? [] : records, response: { entries: results } }
}

function entityProblem(entity: QuotaEntity): string | undefined {
  if (entity.size === 0) return 'Invalid empty client quota entity'
  for (const [type, name] of entity) {
    if (!rangesOf.has(type)) return `Unhandled client quota entity type: ${type}`
    if (name === '') return `Empty ${type} not supported`
  }
  const address = entity.get('ip')
  if (address === undefined) return undefined
  if (entity.size > 1)
    return 'Invalid quota entity combination: an IP entity cannot be combined with a user or client id'
  if (address === null || isAddress(address)) return undefined
  return `${address} is not an IP address. Quotas cannot be set for host names`
}

function changesProblem(entity: QuotaEntity, ops: readonly OpData[]): string | undefined {
  const [twice] = repeated(ops.map(({ key }) => key))
  if (twice !== undefined) return `Duplicate quota key ${twice}`
  const ranges = entity.has('ip') ? ofAddresses : ofClients
  for (const { key, value, remove } of ops) {
    const range = ranges.get(key)
    if (range === undefined) return `Invalid configuration key ${key}`
    if (remove) continue
    if (!(value > 0)) return `Quota ${key} must be greater than 0`
    if (value > range.max) return `Proposed value for ${key} is too large for a ${range.type}.`
    if (range.whole && value % 1 > FRACTION_MAX) return `${key} cannot be a fractional value.`
  }
  return undefined
}

/** Returns metadata records only for the values that actually change. */
function changesOf({ entity, limits }: EntityQuotas, ops: readonly OpData[]): MetadataRecord[] {
  return ops
    .map(({ key, value, remove }) => ({ key, limit: remove ? undefined : value }))
    .filter(({ key, limit }) => limits.get(key) !== limit)
    .map(({ key, limit }) => kinds.quotas.record(entity, key, limit))
}
