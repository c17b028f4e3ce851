import { split } from '../groups/partition-names.ts'
import { stableOffset } from '../transactions/group-position.ts'
import { TransactionLog } from '../transactions/transaction-log.ts'
import { TransactionalClient } from '../transactions/transactional-client.ts'
import { finish } from '../transactions/writer.ts'
import { STREAMS_GROUP } from './settings.ts'
import type { StreamThread } from './stream-thread.ts'
import type { StreamsHistory } from './streams-history.ts'

const TRANSACTION_TIMEOUT_MS = 1500
const PAUSE_MS_MAX = 400

export function logOf(task: string): TransactionLog {
  const { topic, index } = split(task)
  return new TransactionLog(topic, index)
}

/**
 * Counts records like a stream thread that uses `exactly_once_v2`: each transaction advances the offset of one active
 * task by one, on behalf of the member. The thread releases tasks only between transactions. Returns if the producer is
 * fenced.
 */
export async function count(thread: StreamThread, history: StreamsHistory): Promise<void> {
  const { process, coordinator: groupCoordinator, memberId, positions } = thread
  const { random } = process.world
  const client = new TransactionalClient(process, history.transactions, {
    transactionalId: memberId,
    timeoutMs: TRANSACTION_TIMEOUT_MS,
    implicit: random.int(2) === 0,
    deliveryTimeoutMs: 1000
  })
  await process.learnTopics()
  await client.initialize()
  for (;;) {
    thread.release()
    await process.sleep(1 + random.int(PAUSE_MS_MAX))
    if (positions.size === 0) continue
    const [task, position] = [...positions][random.int(positions.size)]!
    const source = { groupId: STREAMS_GROUP, groupCoordinator, log: logOf(task) }
    if (position.offset === undefined) {
      const stored = await stableOffset(process, source)
      // A stale coordinator may lack the previous owner's commits, so accept the offset only from the coordinator that
      // confirmed the assignment.
      if ((await groupCoordinator.node()) !== thread.confirmedBy) continue
      position.offset = Math.max(stored, 0)
    }
    if (positions.get(task) !== position) continue
    const { offset } = position
    const transaction = client.begin()
    history.increments.push({ task, offset, transaction })
    const member = { memberId, generationIdOrMemberEpoch: thread.epoch }
    const step = await client.commitOffsets(transaction, { ...source, member, offset: offset + 1 })
    if (step === 'fenced' || !(await finish(client, transaction, step === 'done'))) return
    if (transaction.outcome === 'asked') return
    if (transaction.outcome === 'aborted') continue
    position.offset++
    history.counts.streamsCommits++
  }
}
