import { ConnectionBudget, type Lender } from './connection-budget.ts'
import { MemoryPool } from './memory-pool.ts'

const MEBIBYTE = 1024 * 1024

/** The memory that Node itself needs for code, heap objects and native allocations. */
const PROCESS_BYTES = 128 * MEBIBYTE

/** The fraction of the request pool that must be free before paused sockets resume. */
const REQUESTS_FREE_TO_RESUME = 1 / 8

/** How `gregor.memory.max.bytes` is divided into budgets. All values are in bytes. */
export interface MemoryPlan {
  /** The total memory for buffers, which is `gregor.memory.max.bytes` minus the fixed amount for the process. */
  readonly buffers: number
  /** Memory for client requests. It is reserved once a request's size is known and held until the request completes. */
  readonly requests: number
  /** Memory for responses to clients. It is reserved before the records are read and held until they have been sent. */
  readonly answers: number
  /**
   * Memory for the objects that the lists in requests turn into. It also limits the lists of a single request. It comes
   * on top of the other budgets, because most requests have short lists.
   */
  readonly lists: number
  /** Memory for open connections. Many connections take memory away from requests, responses and the cache. */
  readonly connections: number
  /** Memory for appended records that have not been written to their files yet. */
  readonly unwritten: number
  /**
   * The memory for the cache of the newest records. This cache serves consumers that are reading at the end of the log.
   * It borrows from the `unwritten` budget and evicts records when that budget needs the memory back.
   */
  readonly recentRecords: number
  readonly indexes: number
  /** The memory for records that are being sent to followers. */
  readonly replication: number
  /** Memory for keys during compaction. It comes on top of the other budgets, because compaction is rare and brief. */
  readonly compaction: number
  /**
   * The memory for in-flight share records. This budget comes on top of the other budgets, because most brokers hold
   * only a few thousand such records.
   */
  readonly shareWindows: number
  /**
   * The memory for records that cluster links have fetched. This budget also comes on top of the others, because most
   * brokers have no links.
   */
  readonly links: number
}

/**
 * Reserves a fixed amount for the process. Of the rest, requests get 1/4, responses get 1/4, logs get 5/12 and
 * replication gets 1/12.
 */
export function planMemory(bytesMax: number): MemoryPlan {
  const buffers = bytesMax - PROCESS_BYTES
  const part = (twelfths: number): number => Math.floor((buffers * twelfths) / 12)
  return {
    buffers,
    requests: part(3),
    answers: part(3),
    lists: Math.floor(bytesMax / 8),
    connections: part(10),
    unwritten: part(4),
    recentRecords: part(2),
    indexes: part(1),
    replication: part(1),
    compaction: Math.floor(bytesMax / 8),
    links: part(2),
    shareWindows: Math.floor(bytesMax / 4)
  }
}

/**
 * A request takes memory from `requests`, then from `lists` or `batches`, and then from `answers`. It never waits for a
 * pool that it already uses or that comes earlier, so requests cannot deadlock.
 */
export interface BrokerMemory {
  readonly requests: MemoryPool
  readonly lists: MemoryPool
  /** Like `lists`, but for Produce requests. Waiting producers and waiting consumers thus cannot block each other. */
  readonly batches: MemoryPool
  /** Small requests other than Produce use this pool first, so that they do not queue behind large ones. */
  readonly small: MemoryPool
  readonly answers: MemoryPool
  readonly connections: ConnectionBudget
}

export function createBrokerMemory(
  plan: Pick<MemoryPlan, 'requests' | 'answers'> & Partial<Pick<MemoryPlan, 'lists' | 'connections'>>,
  otherLenders: readonly Lender[] = []
): BrokerMemory {
  const { lists = Infinity, connections = Infinity } = plan
  const bytesResume = Math.floor(plan.requests * (1 - REQUESTS_FREE_TO_RESUME))
  const requests = new MemoryPool({ bytesMax: plan.requests, bytesResume })
  const answers = new MemoryPool({ bytesMax: plan.answers })
  return {
    requests,
    lists: new MemoryPool({ bytesMax: lists }),
    batches: new MemoryPool({ bytesMax: lists / 4 }),
    small: new MemoryPool({ bytesMax: lists / 4 }),
    answers,
    connections: new ConnectionBudget(connections, [requests, answers, ...otherLenders])
  }
}
