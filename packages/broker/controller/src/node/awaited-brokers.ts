import { NO_BROKER, type BrokerId } from '@gregor/base'
import { SQL_TABLE_KEY } from '@gregor/config'
import { type AnyKind, kindOf, kinds, type MetadataRecord } from '@gregor/metadata'
import { lastIndexOf, type Operation } from '../core/outcome.ts'
import type { ControllerState } from '../core/state.ts'

/**
 * The log index that each broker must reach. The indexes differ, because a broker promptly confirms only the entries
 * that affect it.
 */
export type AwaitedIndexes = ReadonlyMap<BrokerId, number>

/**
 * Wraps an operation in order to track which brokers must apply the operation's changes before the response is sent. If
 * the operation creates partitions, their leaders must know about them. If it changes users, sessions, ACLs, quotas,
 * mirrors, reassignments or SQL tables, all live brokers must know about the change.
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

const awaitedKinds: ReadonlySet<AnyKind | undefined> = new Set([
  kinds.acls,
  kinds.consoleSessions,
  kinds.delegationTokens,
  kinds.deletedEpochs,
  kinds.mirrors,
  kinds.quotas,
  kinds.reassignments,
  kinds.scramCredentials,
  kinds.scramSecret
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
  awaitedKinds.has(kindOf(record)) || (record.type === 'config' && record.key === SQL_TABLE_KEY)
