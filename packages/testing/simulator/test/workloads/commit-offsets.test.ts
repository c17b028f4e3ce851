import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { Violation } from '../../src/types.ts'
import type { CoordinatorLink } from '../../src/workloads/client/coordinator-link.ts'
import { commitOffsets } from '../../src/workloads/transactions/commit-offsets.ts'
import type { ProducerState } from '../../src/workloads/transactions/producer-state.ts'
import { TransactionHistory } from '../../src/workloads/transactions/transaction-history.ts'

const topics = [{ name: 'orders', partitions: 1, replicationFactor: 3, minInsyncReplicas: 2 }]
const asMember = { member: { memberId: 'm', generationIdOrMemberEpoch: 3 } }

/** Returns the producer's next step after a TxnOffsetCommit failed with `errorCode`, or the violated invariant. */
async function outcomeOf(errorCode: number, version: 5 | 6, sender: Partial<typeof asMember>): Promise<string> {
  const history = new TransactionHistory({ topics })
  const identity = { producerId: 7, producerEpoch: 0 }
  const transaction = history.begin({ transactionalId: 't', process: 't-0', identity })
  const client = {
    history,
    options: { transactionalId: 't', implicit: true, deliveryTimeoutMs: 1000 },
    process: {
      nowMs: 0,
      world: { random: { int: () => version - 5 } },
      client: { view: { topicId: () => ZERO_TOPIC_ID } }
    }
  } as unknown as ProducerState
  const groupCoordinator = {
    ask: (request: { version: number }) => {
      expect(request.version).toBe(version)
      return Promise.resolve({ topics: [{ partitions: [{ errorCode }] }] })
    }
  } as unknown as CoordinatorLink
  const offsets = { groupId: 'g', groupCoordinator, log: history.logs[0]!, offset: 1, ...sender }
  return commitOffsets(client, transaction, offsets).catch((error: unknown) => {
    if (error instanceof Violation) return error.invariant
    throw error
  })
}

describe('a TxnOffsetCommit that fails with', () => {
  test.each([
    ['UNKNOWN_MEMBER_ID', 'abort', 'abort'],
    ['ILLEGAL_GENERATION', 'abort', 'abort'],
    ['STALE_MEMBER_EPOCH', 'B24', 'abort'],
    ['GROUP_ID_NOT_FOUND', 'B24', 'abort'],
    ['FENCED_MEMBER_EPOCH', 'B24', 'B24']
  ] as const)('%s: %s in version 5, %s in version 6, and B24 if it names no member', async (name, inV5, inV6) => {
    expect(await outcomeOf(ErrorCode[name], 5, asMember)).toBe(inV5)
    expect(await outcomeOf(ErrorCode[name], 6, asMember)).toBe(inV6)
    expect(await outcomeOf(ErrorCode[name], 6, {})).toBe('B24')
  })
})
