import type { SendCall, Session } from '@gregor/admin'
import { type BrokerId, type Clock, type Logger, onAbort, type Scheduler } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { BrokerPort, MetadataSource } from '@gregor/kafka-api'

export interface OpenSession extends Session {
  readonly call: SendCall
  /** Aborts `stopping` and closes the connections. */
  readonly close: () => void
}

export interface SessionOptions {
  readonly clientId?: string | undefined
  readonly timeoutMs?: number
}

/** The broker in which a service runs. */
export interface ServiceNode {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  /** The metadata is not filtered by permissions. */
  readonly metadata: MetadataSource
  /** Sends inter-broker requests, which are not subject to permission checks. */
  readonly brokers: BrokerPort
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly self: { openSession(options?: SessionOptions): OpenSession }
  /** Aborts when the node starts to shut down. */
  readonly stopping: AbortSignal
}

/**
 * Runs `work` with all permissions, so filter the result by the caller's permissions before you show it. The session
 * ends with the work, or when `signal` aborts.
 */
export async function asBroker<Result>(
  node: Pick<ServiceNode, 'self'>,
  work: (session: Session) => Promise<Result>,
  { signal, ...options }: SessionOptions & { readonly signal?: AbortSignal | undefined } = {}
): Promise<Result> {
  const session = node.self.openSession(options)
  const forget = onAbort(signal, session.close)
  try {
    return await work(session)
  } finally {
    forget()
    session.close()
  }
}
