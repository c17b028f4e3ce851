import { ErrorCode, ProtocolError, type Api } from '@gregor/protocol'
import type { AdminForwarder, ForwardedFrom } from '../ports.ts'
import type { RequestContext } from './request-context.ts'

export interface ForwardPorts {
  readonly controller: AdminForwarder
  /** `request.timeout.ms`. A forwarded request never takes longer than this, regardless of the client's timeout. */
  readonly timeoutMsMax: number
}

/** Returns how long a request may take at the controller. A request without a timeout gets `timeoutMsMax`. */
export function forwardTimeoutMs(timeoutMs: number | undefined, timeoutMsMax: number): number {
  return timeoutMs === undefined || timeoutMs <= 0 ? timeoutMsMax : Math.min(timeoutMs, timeoutMsMax)
}

export function forwardedFrom(client: Pick<RequestContext, 'connection' | 'clientId'>): ForwardedFrom {
  return { principal: client.connection.principal, clientId: client.clientId }
}

/** Adjusts the response if the request was sent more than once, because an earlier attempt may have taken effect. */
export type AfterEarlierAttempt<Response> = (response: Response) => Response | Promise<Response>

/**
 * Forwards a request to the active controller, using the same version as the client. On failure, rejects with a
 * ProtocolError that carries the controller's error code. The code is REQUEST_TIMED_OUT if no controller responded.
 */
export async function forwardRequest<Request, RequestInput, Response, ResponseInput>(
  ...call: Parameters<typeof forwardWithIndex<Request, RequestInput, Response, ResponseInput>>
): Promise<Response> {
  return (await forwardWithIndex(...call)).response
}

/** Like `forwardRequest`, but also returns the change's index in the metadata log if the controller reports it. */
export async function forwardWithIndex<Request, RequestInput, Response, ResponseInput>(
  { controller, timeoutMsMax }: ForwardPorts,
  api: Api<Request, RequestInput, Response, ResponseInput>,
  request: RequestInput & { readonly timeoutMs?: number | undefined },
  context: RequestContext,
  afterEarlierAttempt: AfterEarlierAttempt<Response> = (response) => response
): Promise<{ readonly response: Response; readonly index: number | undefined }> {
  const timeoutMs = forwardTimeoutMs(request.timeoutMs, timeoutMsMax)
  let again = false
  let index: number | undefined
  const onResent = (): void => {
    again = true
  }
  const onIndex = (reported: number): void => {
    index = reported
  }
  try {
    const options = { timeoutMs, from: forwardedFrom(context), onResent, onIndex }
    const response = await controller.forward(api, context.apiVersion, request, options)
    return { response: again ? await afterEarlierAttempt(response) : response, index }
  } catch (error) {
    if (error instanceof ProtocolError) throw error
    const message = `${api.name}: no active controller responded within ${timeoutMs} ms. The request may still have taken effect`
    throw new ProtocolError(ErrorCode.REQUEST_TIMED_OUT, message, { cause: error })
  }
}
