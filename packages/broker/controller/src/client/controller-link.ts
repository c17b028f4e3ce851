import type { BrokerMessageInput, CallRequestInput, CallResponse, ControllerMessage, PeerStream } from '@gregor/rpc'

/** A connection to one controller, which may run in this process or in another one. */
export interface ControllerLink {
  session(): PeerStream<BrokerMessageInput, ControllerMessage>
  /** Rejects with a PeerError. */
  call(request: CallRequestInput, options: { readonly deadlineMs: number }): Promise<CallResponse>
}
