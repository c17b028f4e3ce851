import {
  ApiRegistry,
  CloseConnection,
  type Handler,
  type InterceptRequests,
  type RequestContext
} from '@gregor/kafka-api'
import type { MetadataImage } from '@gregor/metadata'
import { type ApiName, errorInfo } from '@gregor/protocol'
import type { SimProcess } from '@gregor/simulator/world'
import type { PlannedFault } from './fault.ts'
import { divide, inRequests, inResponses, join, type Message } from './topic-lists.ts'

interface Call {
  readonly api: ApiName
  readonly handler: Handler<unknown, unknown>
  readonly request: Message
  readonly context: RequestContext
  readonly image: MetadataImage
  readonly process: SimProcess
}

type Response = Message | undefined

/** Intercepts client requests to inject faults. It also delays requests while the process is paused. */
export function interceptWith(faults: readonly PlannedFault[], process: SimProcess): InterceptRequests {
  return (apis, image) =>
    new ApiRegistry(
      Array.from(apis, (served) => {
        const { api, handler } = served
        const name = api.name as ApiName
        const handle = (request: unknown, context: RequestContext): unknown => {
          const from = { api: name, broker: process.host, clientId: context.clientId }
          const awaiting = faults.filter((fault) => fault.awaits(from))
          if (awaiting.length === 0 && !process.frozen) {
            const result = handler.handle(request, context)
            return result instanceof Promise ? result.then((response) => whenAwake(process, response)) : result
          }
          const call = { api: name, handler, request: request as Message, context, image, process }
          return serve(call, awaiting)
        }
        return { ...served, handler: { ...handler, handle } }
      })
    )
}

async function serve(call: Call, faults: readonly PlannedFault[]): Promise<Response> {
  await whenAwake(call.process, undefined)
  return whenAwake(call.process, await applyFaults(call, faults))
}

/** A paused process handles no requests and sends no responses, not even those that are ready. */
function whenAwake<Value>(process: SimProcess, value: Value): Promise<Value> | Value {
  if (!process.frozen) return value
  return new Promise((resolve) => process.defer(() => resolve(value)))
}

/** Applies each fault in order, and passes the rest of the request to the handler. */
async function applyFaults(call: Call, [fault, ...others]: readonly PlannedFault[]): Promise<Response> {
  if (fault === undefined) return (await call.handler.handle(call.request, call.context)) as Response
  const next = (request: Message): Promise<Response> => applyFaults({ ...call, request }, others)
  const isAboutTopics = fault.scope.topic !== undefined || call.api === 'Metadata'
  if (inResponses[call.api] !== undefined && isAboutTopics) return injectIntoResponse(call, fault, next)
  return injectIntoRequest(call, fault, next)
}

type Next = (request: Message) => Promise<Response>

async function injectIntoRequest(call: Call, fault: PlannedFault, next: Next): Promise<Response> {
  const { api, request, handler, context } = call
  const list = fault.scope.topic === undefined ? undefined : inRequests[api]
  const { selected, others } =
    list === undefined
      ? { selected: request, others: undefined }
      : divide(request, list, { selects: fault.selects, image: call.image })
  if (selected === undefined || !fault.trigger()) return next(request)
  const { effect } = fault
  switch (effect.kind) {
    case 'delay':
      return later(call, effect.delayMs, await next(request))
    case 'disconnect':
      if (effect.served) await next(request)
      return disconnect()
    case 'error': {
      const failure = failureOf(effect.code)
      const rejected = handler.failed!(failure, selected, context) as Message
      if (others === undefined) return rejected
      // Some responses have only a top-level error code.
      if (!Object.values(rejected).some((value) => Array.isArray(value) && value.length > 0)) {
        return handler.failed!(failure, request, context) as Message
      }
      const served = await next(others)
      return served && join(served, rejected)
    }
  }
}

/**
 * Handles requests whose responses can include topics that the request did not list. All such requests are read-only.
 */
async function injectIntoResponse(call: Call, fault: PlannedFault, next: Next): Promise<Response> {
  const { api, request, handler, context } = call
  const list = inResponses[api]!
  const response = await next(request)
  if (response === undefined) return undefined
  const { selected, others } = divide(response, list, { selects: fault.selects, image: call.image })
  if (selected === undefined || !fault.trigger()) return response
  const { effect } = fault
  switch (effect.kind) {
    case 'delay':
      return later(call, effect.delayMs, response)
    case 'disconnect':
      return disconnect()
    case 'error': {
      const topics = (selected[list.topics] as readonly Message[]).map(asRequested)
      const rejected = handler.failed!(failureOf(effect.code), { ...request, topics }, context) as Message
      return join(others ?? { ...response, [list.topics]: [] }, { [list.topics]: rejected[list.topics] })
    }
  }
}

function asRequested(topic: Message): Message {
  const partitions = topic['partitions'] as readonly Message[]
  return { ...topic, partitions: partitions.map(({ partitionIndex }) => ({ partition: partitionIndex })) }
}

function failureOf(code: number): { readonly errorCode: number; readonly errorMessage: string } {
  return { errorCode: code, errorMessage: errorInfo(code).message }
}

function later(call: Call, delayMs: number, response: Response): Promise<Response> {
  return new Promise((resolve) => void call.process.after(delayMs, () => resolve(response)))
}

function disconnect(): never {
  throw new CloseConnection('triggered a fault that the test injected')
}
