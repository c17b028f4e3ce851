import { ErrorCode } from '@gregor/protocol'
import {
  AddRaftVoterApi,
  type AddRaftVoterRequest,
  type AddRaftVoterResponse
} from '@gregor/protocol/messages/add-raft-voter'
import type { MetadataSource } from '../ports.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { RequestContext } from '../requests/request-context.ts'

interface Ports extends ForwardPorts {
  readonly metadata: MetadataSource
}

/**
 * AddRaftVoter: v0-1
 *
 * Behavior:
 * - The node must already take part in the quorum as an observer, with the given directory id; it joins when it starts. The
 *   active controller makes it a voter as soon as it has caught up, and then answers.
 * - The voter itself registers its endpoints; those in the request must only be present.
 * - REQUEST_TIMED_OUT: it has not caught up in time; it becomes a voter when it has.
 *
 * Version notes:
 * - v1: the response may come before the change is committed (KIP-1186)
 */
export const addRaftVoterHandler = serve(AddRaftVoterApi, (ports: Ports) => ({
  handle: (request, context) => addVoter(ports, request, context),
  failed: (failure) => failure
}))

function addVoter(ports: Ports, request: AddRaftVoterRequest, context: RequestContext): Promise<AddRaftVoterResponse> {
  // The metadata may name it as a voter while it still catches up and has no vote.
  const wasVoter = ports.metadata.quorumStatus?.confState.voters.includes(request.voterId) === true
  // When the controller changes meanwhile, the next one is asked: it may find that the previous one has added the voter.
  return forwardRequest(ports, AddRaftVoterApi, request, context, (response) =>
    !wasVoter && response.errorCode === ErrorCode.DUPLICATE_VOTER
      ? { ...response, errorCode: ErrorCode.NONE, errorMessage: null }
      : response
  )
}
