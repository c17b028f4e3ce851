import { ErrorCode } from '@gregor/protocol'
import { AddRaftVoterApi } from '@gregor/protocol/messages/add-raft-voter'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'metadata'>

/**
 * AddRaftVoter: v0-1
 *
 * Behavior:
 * - The node must already take part in the quorum as an observer, with the given directory id. A node joins as an
 *   observer when it starts. Once the node has caught up, the active controller makes it a voter and then responds.
 * - The voter registers its own endpoints. The endpoints in the request are required but not used.
 * - REQUEST_TIMED_OUT means that the node did not catch up in time. It still becomes a voter once it catches up.
 *
 * Version notes:
 * - v1: the response may come before the change is committed (KIP-1186)
 */
export const addRaftVoterHandler = serve(AddRaftVoterApi, (ports: Ports) => ({
  handle: (request, context) => {
    // The metadata may list a node as a voter even though the node is still catching up and cannot vote yet.
    const wasVoter = ports.metadata.quorumStatus?.confState.voters.includes(request.voterId) === true
    // If the request is retried after a controller change, the first attempt may have added the voter.
    return forwardRequest(ports, AddRaftVoterApi, request, context, (response) =>
      !wasVoter && response.errorCode === ErrorCode.DUPLICATE_VOTER
        ? { ...response, errorCode: ErrorCode.NONE, errorMessage: null }
        : response
    )
  },
  failed: (failure) => failure
}))
