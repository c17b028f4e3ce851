import type { Clock, Offset, PartitionIndex, Scheduler, TopicId } from '@gregor/base'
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

/** The producer of a transactional batch. */
export type TransactionWriter = Omit<TransactionWrite, 'partitions'>

/** A partition to which it is about to append. */
export interface TransactionTarget {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
}

/** Whether a batch may be appended. */
export interface Verdict {
  readonly errorCode: number
  /** Has to be passed to the append; undefined when the transaction is already open in the partition. */
  readonly guard: Offset | undefined
}

/** The most questions about one append: each one after the first means that a transaction has just ended. */
const QUERIES_MAX = 20

const allowed: Verdict = { errorCode: ErrorCode.NONE, guard: undefined }

interface Asked {
  readonly place: number
  readonly target: TransactionTarget
  guard: Offset
}

/**
 * Whether a producer's transaction includes these partitions. Returns a promise only when the coordinator has to be asked, once
 * for each partition of a transaction (KIP-890). A partition with another leader is allowed here: the append refuses it and
 * names that leader. It is refused here when other partitions have to be verified: this broker may lead it by then, and the
 * batch would be appended unverified.
 *
 * While the coordinator is asked, the marker of the previous transaction may arrive. The result may then be about either
 * transaction, so the question is repeated. It is also repeated, for a while, when the previous transaction is still ending.
 */
export function verifyTargets(
  ports: VerificationPorts,
  writer: TransactionWriter,
  targets: readonly TransactionTarget[]
): readonly Verdict[] | Promise<readonly Verdict[]> {
  const asked: Asked[] = []
  const verdicts = targets.map(() => allowed)
  const elsewhere: Verdict[] = [...verdicts]
  for (const [place, target] of targets.entries()) {
    const known = ports.replicas.transactionOf(target.topicId, target.partition, writer)
    if (known.errorCode !== ErrorCode.NONE) elsewhere[place] = { errorCode: known.errorCode, guard: undefined }
    else if (!known.open) asked.push({ place, target, guard: known.guard })
  }
  return asked.length === 0 ? verdicts : verifyUntilClear(ports, writer, { asked, verdicts: elsewhere })
}

async function verifyUntilClear(
  ports: VerificationPorts,
  writer: TransactionWriter,
  { asked, verdicts }: { asked: readonly Asked[]; readonly verdicts: Verdict[] }
): Promise<readonly Verdict[]> {
  const { verifier, clock, scheduler, settings } = ports
  const retryMs = settings['add.partitions.to.txn.retry.backoff.ms']
  const deadlineMs = clock.monotonicMs() + settings['add.partitions.to.txn.retry.backoff.max.ms']
  for (let query = 1; asked.length > 0; query++) {
    const codes = await verifier.verify({ ...writer, partitions: asked.map(({ target }) => target) })
    const ending = writer.adds && codes.includes(ErrorCode.CONCURRENT_TRANSACTIONS) && clock.monotonicMs() < deadlineMs
    const last = query === QUERIES_MAX
    const unclear: Asked[] = []
    for (const [index, one] of asked.entries()) {
      const code = codes[index] ?? ErrorCode.UNKNOWN_SERVER_ERROR
      const again =
        code === ErrorCode.CONCURRENT_TRANSACTIONS ? ending : code === ErrorCode.NONE && isOutdated(ports, writer, one)
      if (again && !last) unclear.push(one)
      else verdicts[one.place] = { errorCode: again ? ErrorCode.NOT_ENOUGH_REPLICAS : code, guard: one.guard }
    }
    if (unclear.length > 0 && ending) await new Promise<void>((resolve) => void scheduler.after(retryMs, resolve))
    asked = unclear
    for (const one of asked) one.guard = stateOf(ports, writer, one).guard
  }
  return verdicts
}

/** Whether a transaction of the producer has ended in the partition since the question. */
function isOutdated(ports: VerificationPorts, writer: TransactionWriter, one: Asked): boolean {
  const known = stateOf(ports, writer, one)
  return known.errorCode === ErrorCode.NONE && !known.open && known.guard !== one.guard
}

function stateOf({ replicas }: VerificationPorts, writer: TransactionWriter, { target }: Asked) {
  return replicas.transactionOf(target.topicId, target.partition, writer)
}
