import { MemoryPool } from './memory-pool.ts'

const MEBIBYTE = 1024 * 1024

/** The memory that Node itself needs for code, heap objects and native allocations. */
const PROCESS_BYTES = 128 * MEBIBYTE

/** The fraction of the request pool that must be free before paused sockets resume. */
const REQUESTS_FREE_TO_RESUME = 1 / 8

/** How `gregor.memory.max.bytes` is divided into budgets. All values are in bytes. */
export interface MemoryPlan {
  /** The total for all of the fields below, plus garbage that has not been collected yet. */
  readonly buffers: number
  /** Client requests. Memory is held from the moment a request's size is known until the request completes. */
  readonly requests: number
  /** Responses to clients. Memory is reserved before the records are read, and is released once they are sent. */
  readonly answers: number
  /** Appended records that have not been written to their files yet. */
  readonly unwritten: number
  /**
   * The newest records, cached for consumers at the log end. The cache borrows memory from `unwritten`. Records are
   * evicted when that memory is needed.
   */
  readonly recentRecords: number
  readonly indexes: number
  /** Records in flight to followers. */
  readonly replication: number
  /** The keys of a log during compaction. This budget comes on top of the others, as compaction is rare and brief. */
  readonly compaction: number
  /** In-flight share records. This budget also comes on top of the others, as most brokers hold only a few thousand. */
  readonly shareWindows: number
}

/** Sets aside a fixed process reserve. Requests and responses each get 1/4 of the rest, logs 5/12, replication 1/12. */
export function planMemory(bytesMax: number): MemoryPlan {
  const buffers = bytesMax - PROCESS_BYTES
  const part = (twelfths: number): number => Math.floor((buffers * twelfths) / 12)
  return {
    buffers,
    requests: part(3),
    answers: part(3),
    unwritten: part(4),
    recentRecords: part(2),
    indexes: part(1),
    replication: part(1),
    compaction: Math.floor(bytesMax / 8),
    shareWindows: Math.floor(bytesMax / 4)
  }
}

export interface BrokerMemory {
  readonly requests: MemoryPool
  readonly answers: MemoryPool
}

export function createBrokerMemory({ requests, answers }: Pick<MemoryPlan, 'requests' | 'answers'>): BrokerMemory {
  return {
    requests: new MemoryPool({
      bytesMax: requests,
      bytesResume: Math.floor(requests * (1 - REQUESTS_FREE_TO_RESUME))
    }),
    answers: new MemoryPool({ bytesMax: answers })
  }
}
