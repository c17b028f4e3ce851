import { ErrorCode } from '@gregor/protocol'
import { rejection, type Rejection, rejectionOf } from './group/consumer/responses.ts'
import type { GroupInput } from './group/inputs.ts'
import type { ShardRequest } from './runtime/shard.ts'

/** Passes a request to the core that owns the group. If `errorCode` is not NONE, the request fails instead. */
export type SubmitToGroup = <Response>(
  groupId: string,
  errorCode: ErrorCode,
  request: ShardRequest<GroupInput, Response>
) => Promise<Response>

interface GroupRequest<Response> extends Pick<ShardRequest<GroupInput, Response>, 'input'> {
  readonly failure: (rejection: Rejection) => Response
}

/** Wraps `submit` so that requests fail with UNSUPPORTED_VERSION for as long as `whyDisabled` returns a message. */
export function unlessDisabled(submit: SubmitToGroup, whyDisabled: () => string | undefined) {
  return <Response>(
    groupId: string,
    check: ErrorCode,
    { input, failure }: GroupRequest<Response>
  ): Promise<Response> => {
    const off = whyDisabled()
    if (off !== undefined) return Promise.resolve(failure(rejection(ErrorCode.UNSUPPORTED_VERSION, off)))
    return submit(groupId, check, { input, failure: (errorCode) => failure(rejectionOf(errorCode)) })
  }
}
