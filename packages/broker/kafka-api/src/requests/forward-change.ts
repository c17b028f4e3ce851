import type { MetadataImage } from '@gregor/metadata'
import type { Api } from '@gregor/protocol'
import { awaitImage } from '../metadata/await-image.ts'
import { type AfterEarlierAttempt, type ForwardPorts, forwardTimeoutMs, forwardWithIndex } from './forward.ts'
import type { PortsOf } from './handler-ports.ts'
import type { RequestContext } from './request-context.ts'

export type ForwardChangePorts = ForwardPorts & PortsOf<'clock' | 'scheduler' | 'metadata'>

interface Change<Response> {
  readonly afterEarlierAttempt?: AfterEarlierAttempt<Response>
  /** Whether the image contains everything that the response reports as changed. */
  readonly isVisible: (response: Response, image: MetadataImage) => boolean
}

/**
 * Forwards a request that changes the metadata, and waits until this broker has applied the change or the request's
 * timeout expires.
 *
 * The wait ends at the change's index in the metadata log even if the change is not visible, because a later change may
 * have reverted it. For example, a producer may recreate a deleted topic.
 */
export async function forwardChange<Request, RequestInput, Response, ResponseInput>(
  ports: ForwardChangePorts,
  api: Api<Request, RequestInput, Response, ResponseInput>,
  request: RequestInput & { readonly timeoutMs?: number | undefined; readonly validateOnly?: boolean | undefined },
  context: RequestContext,
  { afterEarlierAttempt, isVisible }: Change<Response>
): Promise<Response> {
  const deadlineMs = ports.clock.monotonicMs() + forwardTimeoutMs(request.timeoutMs, ports.timeoutMsMax)
  const { response, index = Infinity } = await forwardWithIndex(ports, api, request, context, afterEarlierAttempt)
  if (request.validateOnly === true) return response
  const leftMs = deadlineMs - ports.clock.monotonicMs()
  await awaitImage(ports, (image) => image.appliedIndex >= index || isVisible(response, image), leftMs)
  return response
}
