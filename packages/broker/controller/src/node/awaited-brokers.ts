import { NO_BROKER, type BrokerId } from '@gregor/base'
import {
  type MetadataRecord,
  QUOTA_RESOURCE_TYPE,
  SCRAM_RESOURCE_TYPE,
  SESSION_RESOURCE_TYPE,
  TOKEN_RESOURCE_TYPE
} from '@gregor/metadata'
import { lastIndexOf, type Operation } from '../core/outcome.ts'
import type { ControllerState } from '../core/state.ts'

/**
 * The log index that each broker must reach. The indexes differ, because a broker promptly confirms only the entries
 * that affect it.
 */
export type AwaitedIndexes = ReadonlyMap<BrokerId, number>

/**
 * Wraps an operation in order to track which brokers must apply the operation's changes before the response is sent. If
 * the operation creates partitions, their leaders must know about them. If it changes users, sessions, ACLs, quotas
 * or reassignments, all live brokers must know about the change.
 */
export function notingBrokers<Response>(operation: Operation<Response>): {
  readonly operation: Operation<Response>
  readonly indexes: AwaitedIndexes
} {
  const indexes = new Map<BrokerId, number>()
  const noting =
    (next: Operation<Response>): Operation<Response> =>
    (state, context) => {
      const { rest, ...outcome } = next(state, context)
      const index = lastIndexOf(outcome.records, context)
      for (const record of outcome.records) for (const broker of concerned(state, record)) indexes.set(broker, index)
      return rest === undefined ? outcome : { ...outcome, rest: noting(rest) }
    }
  return { indexes, operation: noting(operation) }
}

const nobody: readonly BrokerId[] = []

const ofSecurityTypes: ReadonlySet<number> = new Set([
  QUOTA_RESOURCE_TYPE,
  SCRAM_RESOURCE_TYPE,
  SESSION_RESOURCE_TYPE,
  TOKEN_RESOURCE_TYPE
])

function concerned({ image }: ControllerState, record: MetadataRecord): readonly BrokerId[] {
  if (record.type === 'partition') {
    const isNew = image.partition(record.topicId, record.partition) === undefined
    return isNew && record.leader !== NO_BROKER ? [record.leader] : nobody
  }
  if (!affectsAllBrokers(record)) return nobody
  return [...image.brokers.values()].filter(({ fenced }) => !fenced).map(({ id }) => id)
}

/** Whether the controller waits for every live broker to apply this record before it responds. */
export const affectsAllBrokers = (record: MetadataRecord): boolean =>
  record.type === 'reassignment' ||
  record.type === 'acl' ||
  record.type === 'removeAcl' ||
  (record.type === 'config' && ofSecurityTypes.has(record.resourceType))
