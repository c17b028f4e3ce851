import {
  BrokerMessage,
  CallRequest,
  CallResponse,
  ControllerMessage,
  type BrokerMessageInput,
  type CallResponseInput,
  type ControllerMessageInput,
  type PeerIdentity
} from '@gregor/rpc'
import type { SessionStream } from '../node/session-server.ts'
import type { ControllerLink } from './controller-link.ts'
import { streamPair } from './stream-pair.ts'

export interface LocalController {
  accept(stream: SessionStream, peer: PeerIdentity): void
  call(request: CallRequest, peer: PeerIdentity): Promise<CallResponseInput>
}

/** A link to this node's own controller. Messages are still encoded, so that it behaves like a remote link. */
export function localLink(controller: LocalController, self: PeerIdentity): ControllerLink {
  return {
    session() {
      const pair = streamPair<BrokerMessageInput, BrokerMessage, ControllerMessageInput, ControllerMessage>({
        toRight: (message) => BrokerMessage.decode(BrokerMessage.encode(message)),
        toLeft: (message) => ControllerMessage.decode(ControllerMessage.encode(message))
      })
      controller.accept(pair.right, self)
      return pair.left
    },
    async call(request) {
      const response = await controller.call(CallRequest.decode(CallRequest.encode(request)), self)
      return CallResponse.decode(CallResponse.encode(response))
    }
  }
}
