import type { Caller } from '@gregor/http'
import type { CallHandlers } from './bridge/channel.ts'

export interface ChildOptions {
  /** The file that the process runs. It calls `connectToBroker` or `serveJob`. */
  readonly entry: URL
  /** Kafka requests are made on behalf of this caller. If it is undefined, they fail until `actFor` is called. */
  readonly caller: Pick<Caller, 'openLink'> | undefined
  /** The client id of the Kafka requests, to which quotas apply. */
  readonly clientId: string
  /** Either thread of the process can call these handlers. */
  readonly handlers: CallHandlers
  /** The process is killed if its resident memory exceeds this size. */
  readonly memoryBytes: number
  /** The process gets these environment variables, and inherits none from the broker. */
  readonly environment?: Readonly<Record<string, string>>
}

export interface Child {
  readonly pid: number | undefined
  /** The process's resident memory at the latest sample. */
  readonly residentBytes: number
  /** Resolves when the process has exited. Never rejects. */
  readonly exited: Promise<ChildExitError>
  /** Calls a handler of the process's main thread. Rejects with a ChildExitError if the process exits first. */
  call(method: string, input?: unknown): Promise<unknown>
  /** Closes the Kafka connections of the previous caller, so that an idle process can serve another caller. */
  actFor(caller: ChildOptions['caller']): void
  /** Resolves when the process has exited. */
  kill(): Promise<void>
}

/** `memory`: the process exceeded `memoryBytes`. `killed`: the broker called `kill`. `crashed`: any other reason. */
export class ChildExitError extends Error {
  override readonly name = 'ChildExitError'
  readonly reason: 'memory' | 'killed' | 'crashed'

  constructor(reason: ChildExitError['reason'], message: string) {
    super(message)
    this.reason = reason
  }
}
