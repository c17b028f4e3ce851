import type { Call, SendCall } from '@gregor/admin'
import type { ClientContext } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import type { OpenSession } from '@gregor/runtime'
import { type CallUser, resultIn } from '@gregor/runtime/calls'

/** What a call gets when it runs in the source cluster. `caller` is the link's user. */
export interface SourceCallContext {
  readonly caller: CallUser & { readonly call: SendCall; openSession(): OpenSession }
}

/**
 * Asks any broker of the source for something that Kafka's protocol cannot give. The name of the call must start with
 * `source.`. Resolves with undefined if the source lacks the call, because it is Kafka or an older Gregor.
 */
export async function callSource<Input, Result>(
  { cluster }: Pick<ClientContext, 'cluster'>,
  { name }: Call<Input, Result>,
  input: NoInfer<Input>
): Promise<Result | undefined> {
  if (!(await cluster.any()).served.has(DescribeClusterApi.key)) return undefined
  const { callStatus, callReply, controllerId } = await cluster.request(DescribeClusterApi, {
    includeClusterAuthorizedOperations: false,
    callName: name,
    callInput: Buffer.from(JSON.stringify(input))
  })
  if (callStatus === 404 || callReply === null) return undefined
  return resultIn({ status: callStatus, body: callReply }, controllerId) as Result
}
