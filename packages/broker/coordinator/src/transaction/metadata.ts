import { NO_PARTITIONS, type Partitions, type TopicPartitions, union } from './partitions.ts'
import { TransactionState } from './states.ts'

/** Represents a missing producer id or epoch. */
export const NONE = -1

/** The last epoch is reserved for fencing. Producers never get it. */
export const EPOCH_MAX = 32_767

/**
 * The levels of transaction.version. At level 2, the epoch is bumped after each transaction, and brokers add partitions
 * to the transaction (KIP-890).
 */
export const TransactionVersion = { v0: 0, v1: 1, v2: 2 } as const
export type TransactionVersion = (typeof TransactionVersion)[keyof typeof TransactionVersion]

export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The stored state of a transactional id. It describes the producer and the current or last transaction. */
export interface TransactionMetadata extends ProducerIdentity {
  /** The previous producer id; -1 if there is none. */
  readonly previousProducerId: number
  /** The producer id to use after this transaction if the current id has run out of epochs. Otherwise -1. */
  readonly nextProducerId: number
  /**
   * The previous epoch, or -1 if there is none. It lets a producer retry InitProducerId (KIP-360). It is not stored, so
   * a producer that retries the request after a failover is fenced, as in Kafka.
   */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly state: TransactionState
  readonly partitions: Partitions
  /** The wall-clock start time, or -1 if no transaction has started since InitProducerId. */
  readonly startMs: number
  /** The wall-clock time of the last change. */
  readonly lastUpdateMs: number
  /** The transaction protocol that the producer last used. */
  readonly clientVersion: number
}

export const isExhausted = (epoch: number): boolean => epoch >= EPOCH_MAX - 1

export function created(producerId: number, timeoutMs: number, nowMs: number): TransactionMetadata {
  return {
    producerId,
    previousProducerId: NONE,
    nextProducerId: NONE,
    producerEpoch: 0,
    lastProducerEpoch: NONE,
    timeoutMs,
    state: TransactionState.empty,
    partitions: NO_PARTITIONS,
    startMs: NONE,
    lastUpdateMs: nowMs,
    clientVersion: TransactionVersion.v0
  }
}

/** Returns the transaction metadata for a producer that restarts with this id and epoch. */
export function restarted(
  transaction: TransactionMetadata,
  change: ProducerIdentity & { readonly lastProducerEpoch: number; readonly timeoutMs: number; readonly nowMs: number }
): TransactionMetadata {
  const { producerId, producerEpoch, lastProducerEpoch, timeoutMs, nowMs } = change
  const rotated = producerId !== transaction.producerId
  return {
    ...transaction,
    producerId,
    previousProducerId: rotated ? transaction.producerId : transaction.previousProducerId,
    nextProducerId: NONE,
    producerEpoch,
    lastProducerEpoch,
    timeoutMs,
    state: TransactionState.empty,
    partitions: NO_PARTITIONS,
    startMs: NONE,
    lastUpdateMs: nowMs
  }
}

export function withPartitions(
  transaction: TransactionMetadata,
  change: {
    readonly added: readonly TopicPartitions[]
    readonly clientVersion: TransactionVersion
    readonly nowMs: number
  }
): TransactionMetadata {
  const { added, clientVersion, nowMs } = change
  const begins = transaction.state !== TransactionState.ongoing
  return {
    ...transaction,
    // A producer that still uses the previous id is now a zombie.
    previousProducerId: NONE,
    state: TransactionState.ongoing,
    partitions: union(begins ? NO_PARTITIONS : transaction.partitions, added),
    startMs: begins ? nowMs : transaction.startMs,
    lastUpdateMs: nowMs,
    clientVersion
  }
}

/** Returns the record for a commit or abort. If `bumps` is set, the record and the markers carry the next epoch. */
export function prepared(
  transaction: TransactionMetadata,
  change: {
    readonly commit: boolean
    readonly bumps: boolean
    readonly clientVersion: TransactionVersion
    readonly nextProducerId: number
    readonly nowMs: number
  }
): TransactionMetadata {
  const { commit, bumps, clientVersion, nextProducerId, nowMs } = change
  const { producerEpoch, lastProducerEpoch } = transaction
  return {
    ...transaction,
    state: commit ? TransactionState.prepareCommit : TransactionState.prepareAbort,
    nextProducerId,
    producerEpoch: bumps ? Math.min(producerEpoch + 1, EPOCH_MAX) : producerEpoch,
    lastProducerEpoch: bumps ? producerEpoch : lastProducerEpoch,
    // If no transaction was open, the abort's start time equals its end time.
    startMs: transaction.state === TransactionState.ongoing ? transaction.startMs : nowMs,
    lastUpdateMs: nowMs,
    clientVersion
  }
}

export function completed(transaction: TransactionMetadata, nowMs: number): TransactionMetadata {
  const rotates = transaction.nextProducerId !== NONE
  const commits = transaction.state === TransactionState.prepareCommit
  return {
    ...transaction,
    ...identityAfter(transaction),
    previousProducerId: rotates ? transaction.producerId : transaction.previousProducerId,
    nextProducerId: NONE,
    state: commits ? TransactionState.completeCommit : TransactionState.completeAbort,
    partitions: NO_PARTITIONS,
    lastUpdateMs: nowMs
  }
}

/** The producer's id and epoch after a prepared transaction is complete. */
export function identityAfter({ producerId, producerEpoch, nextProducerId }: TransactionMetadata): ProducerIdentity {
  return nextProducerId === NONE ? { producerId, producerEpoch } : { producerId: nextProducerId, producerEpoch: 0 }
}
