import { MemoryPool } from './memory-pool.ts'

const MEBIBYTE = 1024 * 1024

/** What Node itself needs: code, heap objects, native memory. */
const PROCESS_BYTES = 128 * MEBIBYTE

/** This part of the pool for requests must be free before paused sockets resume. */
const REQUESTS_FREE_TO_RESUME = 1 / 8

/** How `gregor.memory.max.bytes` is divided; all values in bytes. */
export interface MemoryPlan {
  /** All of the following, and garbage. */
  readonly buffers: number
  /** Requests of clients, from the time their size is known until they are answered. */
  readonly requests: number
  /** Responses to clients, from before their records are read until the socket has sent them. */
  readonly answers: number
  /** Appended records that are not in their files yet. */
  readonly unwritten: number
  /** The newest records of all logs, for consumers at the end. They use a part of `unwritten`, which may evict them. */
  readonly recentRecords: number
  readonly indexes: number
  /** Records on their way to followers. */
  readonly replication: number
  /** The keys of a log that is being compacted. This comes on top of the others: it is seldom needed, and freed afterwards. */
  readonly compaction: number
  /** Records of share groups that are not done. This comes on top too: few brokers have more than some thousand. */
  readonly shareWindows: number
}

/**
 * The process has a fixed part. Of the rest, requests and responses get a quarter each, logs five twelfths, replication a
 * twelfth.
 */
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

/** The memory that all connections of clients share. */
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
