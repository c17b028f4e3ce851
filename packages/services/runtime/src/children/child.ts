import type { ChildAccess } from './bridge/broker-end.ts'

export interface ChildProgram {
  /** The file that the process runs. It calls `connectToBroker`, `serveTasks` or `serveJob`. */
  readonly entry: URL
  /** The process is killed if its heap or its resident memory exceeds this size. */
  readonly memoryBytes: number
  /** Set this for `serveTasks`. The process is then single-threaded, and only its heap counts toward `memoryBytes`. */
  readonly onlyComputes?: boolean
  /** By default, the process yields the CPU to the broker. Set this if Kafka clients wait for the process. */
  readonly keepsPriority?: boolean
  /** The client id of the Kafka requests, to which quotas apply. */
  readonly clientId?: string
  /** Variables that this program gets in addition to those of every child. */
  readonly environment?: Readonly<Record<string, string>>
}

export interface Child {
  /** The process's resident memory at the latest sample. It is not sampled if only the heap is limited. */
  readonly residentBytes: number
  /** False once the process has been killed or has exited. */
  readonly isAlive: boolean
  /** Calls a handler of the process's main thread. Rejects with a ChildError if the process exits first. */
  call(method: string, input?: unknown): Promise<unknown>
  /** Replaces what the process may do, and closes its Kafka connections. A new process may do nothing. */
  grant(access: ChildAccess): void
  /** Resolves when the process has exited. Its pending calls reject with `why`. */
  kill(why?: ChildError): Promise<void>
}

/**
 * - busy: the work did not start, because no process became free in time
 * - time, memory: the process exceeded that limit
 * - stopped: the broker ended the process, or both were told to stop
 * - crashed: a fatal signal ended the process, for example because V8 could not allocate an object
 * - failed: the process could not start, exited by itself, or sent an invalid message
 */
type Reason = 'busy' | 'time' | 'memory' | 'stopped' | 'crashed' | 'failed'

/** Each service turns the reason into advice for its users. The message may contain paths of the host. */
export class ChildError extends Error {
  override readonly name = 'ChildError'
  readonly reason: Reason

  constructor(reason: Reason, message: string) {
    super(message)
    this.reason = reason
  }
}
