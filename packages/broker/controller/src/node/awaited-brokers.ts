import { NO_BROKER, type BrokerId } from '@gregor/base'
import { type MetadataRecord, QUOTA_RESOURCE_TYPE, SCRAM_RESOURCE_TYPE, TOKEN_RESOURCE_TYPE } from '@gregor/metadata'
import type { Operation } from '../core/outcome.ts'
import type { ControllerState } from '../core/state.ts'

/**
 * Wraps an operation in order to track which brokers must apply the operation's changes before the response is sent. If
 * the operation creates partitions, their leaders must know about them. If it changes users, ACLs, quotas or
 * reassignments, all live brokers must know about the change.
 */
export function notingBrokers<Response>(operation: Operation<Response>): {
  readonly operation: Operation<Response>
  readonly brokers: ReadonlySet<BrokerId>
} {
  const brokers = new Set<BrokerId>()
  const noting =
    (next: Operation<Response>): Operation<Response> =>
    (state, context) => {
      const { rest, ...outcome } = next(state, context)
      for (const record of outcome.records) for (const broker of concerned(state, record)) brokers.add(broker)
      return rest === undefined ? outcome : { ...outcome, rest: noting(rest) }
    }
  return { brokers, operation: noting(operation) }
}

const nobody: readonly BrokerId[] = []

const ofSecurityTypes: ReadonlySet<number> = new Set([QUOTA_RESOURCE_TYPE, SCRAM_RESOURCE_TYPE, TOKEN_RESOURCE_TYPE])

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
