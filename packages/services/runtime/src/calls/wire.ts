// A call is a relayed `POST /calls/NAME` with the input as its body. A node that has the call responds with status 200
// and a `Reply`, even if the call fails. Status 404 therefore always means that the node does not have the call.
import { errorOf, type Failure, tooOld, validate } from '@gregor/admin'
import { KafkaError } from '@gregor/client'
import { type CallUser, type NodeCall, requirePermission } from './node-call.ts'

interface Reply {
  readonly result?: unknown
  readonly failure?: Failure
}

export interface CallResponse {
  readonly status: number
  readonly body: Buffer
}

const PREFIX = '/calls/'

/** A link in another cluster may make the calls whose names start with this. */
export const SOURCE_CALL_PREFIX = 'source.'

export const urlOfCall = (name: string): string => PREFIX + encodeURIComponent(name)

/** Returns undefined if the request is not a call. */
export const callNameIn = (url: string): string | undefined =>
  url.startsWith(PREFIX) ? decodeURIComponent(url.slice(PREFIX.length)) : undefined

/** Runs a call that has arrived on this node. */
export async function replyTo<Context extends { readonly caller: CallUser }>(
  call: NodeCall<Context>,
  context: Context,
  body: Buffer,
  failureOf: (error: unknown) => Failure
): Promise<Reply> {
  try {
    const input = validate(call.input, JSON.parse(body.toString()))
    requirePermission(context.caller, call.permission, input)
    return { result: await call.run(context, input as never) }
  } catch (error) {
    const { status, message, reason, fields } = failureOf(error)
    return { failure: { status, message, reason, fields } }
  }
}

export function resultIn({ status, body }: CallResponse, node: number): unknown {
  if (status === 404) throw tooOld(`node ${node} is too old for this request; complete the upgrade first`, { node })
  const { result, failure, message } = JSON.parse(body.toString()) as Reply & { readonly message?: string }
  if (status !== 200) throw new KafkaError(message ?? `node ${node} responded with status ${status}`)
  if (failure !== undefined) throw errorOf(failure)
  return result
}
