import { brokerPrincipal } from '@gregor/metadata'
import type { SaslSession } from '../authentication/sasl-session.ts'
import type { ConnectionMemory } from '../memory/connection-memory.ts'

/** The client's end of a connection. */
export interface ClientConnection {
  readonly id: number
  /** Name of the listener that accepted the connection: decides which endpoints the client is given (KIP-103). */
  readonly listener: string
  readonly remoteAddress: string
  readonly remotePort: number
  /** Kafka's form: type and name. Where clients log in, it changes when they do. */
  readonly principal: string
  /** Undefined where clients do not log in. */
  readonly sasl?: SaslSession | undefined
}

/** Stands for the connection of a client where a broker asks. */
export const brokerConnection: ClientConnection = {
  id: -1,
  listener: '',
  remoteAddress: '',
  remotePort: 0,
  principal: brokerPrincipal
}

/** What a handler knows of a request besides its body. */
export interface RequestContext {
  readonly connection: ClientConnection
  readonly apiVersion: number
  readonly correlationId: number
  /** Empty when the client gave none. */
  readonly clientId: string
  /**
   * Calls `task` when the connection closes, so that the handler stops waiting, or ends what belongs to the connection. Returns a
   * function that cancels this.
   */
  readonly onGone: (task: () => void) => () => void
  /** The memory that the connection holds; undefined for requests of other brokers, which are limited elsewhere. */
  readonly memory: ConnectionMemory | undefined
  /** Whether the client may use a topic for what it asks; undefined = any topic. */
  readonly mayUseTopic?: (topic: string) => boolean
}

/** A handler throws it when it cannot answer and the connection has to be closed. The message goes to the log. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection'
  /** The response that the client gets before. */
  readonly response: readonly Buffer[] | undefined
  /** The log has it already. */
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
