import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'metadata'>

/**
 * RemoveRaftVoter: v0
 *
 * Behavior:
 * - The active controller removes the voter with the given node id and directory id. If the controller removes itself,
 *   another node becomes leader. A live node continues as an observer. A node that is down is dropped from the quorum.
 * - Returns VOTER_NOT_FOUND if there is no such voter or its directory id differs. Returns INVALID_REQUEST for an
 *   attempt to remove the last voter.
 */
export const removeRaftVoterHandler = serve(RemoveRaftVoterApi, (ports: Ports) => ({
  handle: (request, context) => {
    const member = ports.metadata.image.quorumMembers.get(BrokerId(request.voterId))
    const wasVoter = member?.voter === true && member.directoryId === request.voterDirectoryId
    // If the request is retried after a controller change, the first attempt may have removed the voter.
    return forwardRequest(ports, RemoveRaftVoterApi, request, context, (response) =>
      wasVoter && response.errorCode === ErrorCode.VOTER_NOT_FOUND
        ? { ...response, errorCode: ErrorCode.NONE, errorMessage: null }
        : response
    )
  },
  failed: (failure) => failure
}))
