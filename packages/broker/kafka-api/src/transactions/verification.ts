import { type Clock, type Offset, type PartitionIndex, pause, type Scheduler, type TopicId } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { Replicas } from '@gregor/replication'
import type { TransactionVerifier, TransactionWrite } from '../ports.ts'

export interface VerificationPorts {
  readonly replicas: Pick<Replicas, 'transactionOf' | 'postpone'>
  readonly verifier: TransactionVerifier
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly settings: Pick<
    BrokerConfigValues,
    'add.partitions.to.txn.retry.backoff.ms' | 'add.partitions.to.txn.retry.backoff.max.ms'
  >
}

export type TransactionWriter = Omit<TransactionWrite, 'partitions'>

export interface TransactionTarget {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
}

export interface Verdict {
  readonly errorCode: number
  /** Must be passed to the append. Undefined if the transaction is already open in the partition. */
  readonly guard: Offset | undefined
}

/** The maximum number of queries per append. A query is repeated only when a transaction has just ended. */
const QUERIES_MAX = 20

const allowed: Verdict = { errorCode: ErrorCode.NONE, guard: undefined }

interface PendingQuery {
  readonly place: number
  readonly target: TransactionTarget
  guard: Offset
}

/**
 * Verifies that a producer's transaction includes these partitions. Returns a promise only if the coordinator must be
 * queried, which happens once for each partition in a transaction (KIP-890).
 *
 * A partition that is led by another broker normally passes this check, because the append will fail with a leader
 * hint. However, if other partitions need verification, the partition that is led by another broker is rejected right
 * away. Otherwise, this broker might become that partition's leader while it waits for the coordinator, and would then
 * append the batch without verifying it.
 *
 * The previous transaction's marker may arrive while the query is in flight. The result could then refer to either
 * transaction, so the query is repeated. The query is also retried for a while if the previous transaction is still
 * completing.
 */
export function verifyTargets(
  ports: VerificationPorts,
  writer: TransactionWriter,
  targets: readonly TransactionTarget[]
): readonly Verdict[] | Promise<readonly Verdict[]> {
  const pending: PendingQuery[] = []
  const verdicts = targets.map(() => allowed)
  const elsewhere: Verdict[] = [...verdicts]
  for (const [place, target] of targets.entries()) {
    const known = ports.replicas.transactionOf(target.topicId, target.partition, writer)
    if (known.errorCode !== ErrorCode.NONE) elsewhere[place] = { errorCode: known.errorCode, guard: undefined }
    else if (!known.open) pending.push({ place, target, guard: known.guard })
  }
  return pending.length === 0 ? verdicts : verifyUntilClear(ports, writer, { pending, verdicts: elsewhere })
}

async function verifyUntilClear(
  ports: VerificationPorts,
  writer: TransactionWriter,
  { pending, verdicts }: { pending: readonly PendingQuery[]; readonly verdicts: Verdict[] }
): Promise<readonly Verdict[]> {
  const { verifier, clock, scheduler, settings } = ports
  const retryMs = settings['add.partitions.to.txn.retry.backoff.ms']
  const deadlineMs = clock.monotonicMs() + settings['add.partitions.to.txn.retry.backoff.max.ms']
  for (let query = 1; pending.length > 0; query++) {
    const codes = await verifier.verify({ ...writer, partitions: pending.map(({ target }) => target) })
    const ending = writer.adds && codes.includes(ErrorCode.CONCURRENT_TRANSACTIONS) && clock.monotonicMs() < deadlineMs
    const last = query === QUERIES_MAX
    const unclear: PendingQuery[] = []
    for (const [index, one] of pending.entries()) {
      const code = codes[index] ?? ErrorCode.UNKNOWN_SERVER_ERROR
      const again =
        code === ErrorCode.CONCURRENT_TRANSACTIONS ? ending : code === ErrorCode.NONE && isOutdated(ports, writer, one)
      if (again && !last) unclear.push(one)
      else verdicts[one.place] = { errorCode: again ? ErrorCode.NOT_ENOUGH_REPLICAS : code, guard: one.guard }
    }
    if (unclear.length > 0 && ending) await pause(scheduler, retryMs)
    pending = unclear
    for (const one of pending) one.guard = stateOf(ports, writer, one).guard
  }
  return verdicts
}

/** True if the producer has ended a transaction in the partition since the query was sent. */
function isOutdated(ports: VerificationPorts, writer: TransactionWriter, one: PendingQuery): boolean {
  const known = stateOf(ports, writer, one)
  return known.errorCode === ErrorCode.NONE && !known.open && known.guard !== one.guard
}

function stateOf({ replicas }: VerificationPorts, writer: TransactionWriter, { target }: PendingQuery) {
  return replicas.transactionOf(target.topicId, target.partition, writer)
}
