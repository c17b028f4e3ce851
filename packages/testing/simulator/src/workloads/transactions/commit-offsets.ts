import { ErrorCode } from '@gregor/protocol'
import { AddOffsetsToTxnApi } from '@gregor/protocol/messages/add-offsets-to-txn'
import { TxnOffsetCommitApi } from '@gregor/protocol/messages/txn-offset-commit'
import type { CoordinatorLink } from '../client/coordinator-link.ts'
import { checkCode } from '../history/codes.ts'
import type { ProducerState, Step } from './producer-state.ts'
import { describeTransaction, type Transaction } from './transaction.ts'
import type { TransactionLog } from './transaction-log.ts'

export interface TransactionalOffsets {
  readonly groupId: string
  readonly groupCoordinator: CoordinatorLink
  readonly log: TransactionLog
  readonly offset: number
  /** The member on whose behalf the producer commits (KIP-447). */
  readonly member?: { readonly memberId: string; readonly generationIdOrMemberEpoch: number }
}

/** Commits offsets in a transaction. The old protocol sends AddOffsetsToTxn first; KIP-890 clients do not. */
export async function commitOffsets(
  client: ProducerState,
  transaction: Transaction,
  offsets: TransactionalOffsets
): Promise<Step> {
  const { process, options } = client
  const deadlineMs = process.nowMs + options.deliveryTimeoutMs
  if (!options.implicit) {
    const step = await addOffsets(client, transaction, offsets.groupId, deadlineMs)
    if (step !== 'done') return step
  }
  return sendOffsets(client, transaction, { ...offsets, deadlineMs })
}

async function addOffsets(
  client: ProducerState,
  transaction: Transaction,
  groupId: string,
  deadlineMs: number
): Promise<Step> {
  const { process, coordinator, history, options } = client
  const { transactionalId } = options
  const message = { transactionalId, ...transaction.identity, groupId }
  for (let failures = 0; process.nowMs < deadlineMs; failures++) {
    const fencedBefore = history.newest(transactionalId)
    const response = await coordinator.ask({ api: AddOffsetsToTxnApi, version: 4, message })
    const errorCode = response?.errorCode
    if (errorCode !== undefined) checkCode('AddOffsetsToTxn', errorCode, describeTransaction(transaction))
    if (errorCode === ErrorCode.NONE) {
      history.accepted(transaction, 'AddOffsetsToTxn', fencedBefore)
      transaction.added = true
      return 'done'
    }
    if (errorCode === ErrorCode.PRODUCER_FENCED) return 'fenced'
    if (errorCode === undefined) client.needsEpoch = true
    coordinator.isLost(errorCode)
    await process.pause(failures)
  }
  return 'abort'
}

async function sendOffsets(
  client: ProducerState,
  transaction: Transaction,
  offsets: TransactionalOffsets & { readonly deadlineMs: number }
): Promise<Step> {
  const { process, history, options } = client
  const { groupId, groupCoordinator, log, offset, member, deadlineMs } = offsets
  const { transactionalId } = options
  const version = (options.implicit ? 5 : 3) + process.world.random.int(2)
  const partitions = [{ partitionIndex: log.index, committedOffset: offset, committedMetadata: '' }]
  const topics = [{ name: log.topic, topicId: process.client.view.topicId(log.topic), partitions }]
  const message = { transactionalId, groupId, ...transaction.identity, ...member, topics }
  for (let failures = 0; process.nowMs < deadlineMs; failures++) {
    const fencedBefore = history.newest(transactionalId)
    const response = await groupCoordinator.ask({ api: TxnOffsetCommitApi, version, message })
    const errorCode = response?.topics[0]?.partitions[0]?.errorCode
    if (member !== undefined && rejectsMember(errorCode, version)) return 'abort'
    if (errorCode !== undefined) checkCode('TxnOffsetCommit', errorCode, describeTransaction(transaction))
    if (errorCode === ErrorCode.NONE) {
      history.accepted(transaction, 'TxnOffsetCommit', fencedBefore)
      return 'done'
    }
    if (errorCode !== undefined && ABORTS.has(errorCode)) return 'abort'
    if (errorCode === undefined) client.needsEpoch = true
    groupCoordinator.isLost(errorCode)
    await process.pause(failures)
  }
  client.needsEpoch = true
  return 'abort'
}

/** Before version 6, clients know only the first two codes, so ILLEGAL_GENERATION replaces the others (KIP-1319). */
function rejectsMember(errorCode: number | undefined, version: number): boolean {
  if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.ILLEGAL_GENERATION) return true
  return version >= 6 && (errorCode === ErrorCode.STALE_MEMBER_EPOCH || errorCode === ErrorCode.GROUP_ID_NOT_FOUND)
}

const ABORTS: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.INVALID_TXN_STATE
])
