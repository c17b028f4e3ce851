import type { Lease } from '@gregor/base'
import { brokerPrincipal } from '@gregor/metadata'
import type { SaslSession } from '../authentication/sasl-session.ts'
import type { ConnectionMemory } from '../memory/connection-memory.ts'

export interface ClientConnection {
  readonly id: number
  /** The listener that accepted the connection. It determines which endpoints the client receives (KIP-103). */
  readonly listener: string
  readonly remoteAddress: string
  readonly remotePort: number
  /** The principal in Kafka's format (type and name). On a SASL listener, it changes when the client logs in. */
  readonly principal: string
  /** Set if the client is a job's process: the names of the job's state topic, group and transactional ids. */
  readonly jobResources?: readonly string[]
  /** Undefined if the listener does not use SASL. */
  readonly sasl?: SaslSession | undefined
  /** True if a response may contain placeholders, each of which stands for a `FileSlice`. */
  readonly sendsSlices?: boolean
}

/** A placeholder client connection for requests that come from a broker. */
export const brokerConnection: ClientConnection = {
  id: -1,
  listener: '',
  remoteAddress: '',
  remotePort: 0,
  principal: brokerPrincipal
}

export interface RequestContext {
  readonly connection: ClientConnection
  readonly apiVersion: number
  readonly correlationId: number
  /** Empty if the client did not send one. */
  readonly clientId: string
  /** Calls `task` when the connection closes. Returns a function that unregisters the task. */
  readonly onGone: (task: () => void) => () => void
  /** The memory budget of the connection. Undefined for requests from other brokers, which are limited elsewhere. */
  readonly memory: ConnectionMemory | undefined
  /** The handler adds the buffer leases for its response here. They are released after the response is sent. */
  readonly leases?: Lease[]
  /** Whether the client is authorized to use a topic in this request. If undefined, all topics are allowed. */
  readonly mayUseTopic?: (topic: string) => boolean
  /**
   * Returns the reason why the client may not create a topic, if there is one. If this field is undefined, the client
   * may create any topic.
   */
  readonly whyNotCreate?: (topic: string) => string | undefined
}

/** A handler throws this to close the connection when it cannot respond. The message is logged. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection'
  /** The response to send before the connection is closed. */
  readonly response: readonly Buffer[] | undefined
  /** True if the reason has already been logged. */
  readonly isLogged: boolean

  constructor(
    message: string,
    more: { readonly response?: readonly Buffer[] | undefined; readonly isLogged?: true } = {}
  ) {
    super(message)
    this.response = more.response
    this.isLogged = more.isLogged === true
  }
}
