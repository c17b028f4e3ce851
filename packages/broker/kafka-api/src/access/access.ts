import type { Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { Api } from '@gregor/protocol'
import type { MetadataSource } from '../ports.ts'
import type { Answer, Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'
import type { ClientRights } from './client-rights.ts'
import type { Right } from './rights.ts'

/** One condition of an API. */
export interface Need {
  /** Any one of them is enough. */
  readonly rights: readonly Right[]
  /** In which case it is needed; undefined = always. */
  readonly when?: string
  /** Without it the request succeeds, and what the client may not see is left out. */
  readonly hides?: true
}

/** What the guards may look at. */
export interface AccessPorts {
  readonly metadata: MetadataSource
  readonly scheduler: Scheduler
  readonly settings: () => Pick<BrokerConfigValues, 'auto.create.topics.enable'>
}

/** A request on its way to the handler. */
export interface GuardedCall<Request, ResponseInput> {
  readonly request: Request
  readonly context: RequestContext
  readonly client: ClientRights
  readonly ports: AccessPorts
  /** Lets the handler answer. */
  proceed(this: void, request: Request, context?: RequestContext): Answer<ResponseInput>
  /** The answer with this error, as when the handler fails. */
  refuse(this: void, failure: Failure, request?: Request): ResponseInput
}

/** Who may send the requests of an API. Where there is no authorizer, nothing is guarded. */
export interface Access<Request, ResponseInput> {
  readonly needs: readonly Need[]
  /** Answers in place of the handler, or lets it answer what the client is allowed to ask. */
  guard(call: GuardedCall<Request, ResponseInput>): Answer<ResponseInput>
}

/** Nothing is needed. */
export function anyone<Request, ResponseInput>(): Access<Request, ResponseInput> {
  return { needs: [], guard: ({ proceed, request }) => proceed(request) }
}

/** Lets the handler answer, unless there is a reason to refuse the whole request. */
export function proceedOrReject<Request, ResponseInput>(
  { request, proceed, refuse }: Pick<GuardedCall<Request, ResponseInput>, 'request' | 'proceed' | 'refuse'>,
  refusal: Failure | undefined
): Answer<ResponseInput> {
  return refusal === undefined ? proceed(request) : refuse(refusal)
}

/** The client needs one of these rights on the cluster, or the request is refused as a whole. */
export function onCluster<Request, ResponseInput>(
  ...rights: readonly [Right, ...Right[]]
): Access<Request, ResponseInput> {
  return {
    needs: [{ rights }],
    guard: (call) => {
      const { client } = call
      const others = rights.slice(0, -1)
      return proceedOrReject(call, others.some((right) => client.has(right)) ? undefined : client.check(rights.at(-1)!))
    }
  }
}

/** The client needs a right on one thing that the request names, or the request is refused as a whole. */
export function onOne<Request, RequestInput, Response, ResponseInput>(
  _api: Api<Request, RequestInput, Response, ResponseInput>,
  right: Right,
  nameOf: (request: Request) => string
): Access<Request, ResponseInput> {
  return {
    needs: [{ rights: [right] }],
    guard: (call) => proceedOrReject(call, call.client.check(right, nameOf(call.request)))
  }
}

/** All conditions count, in this order. */
export function allOf<Request, ResponseInput>(
  ...steps: readonly Access<Request, ResponseInput>[]
): Access<Request, ResponseInput> {
  return {
    needs: steps.flatMap(({ needs }) => needs),
    guard: (call) => {
      const pass = steps.reduceRight<typeof call.proceed>(
        (proceed, step) =>
          (request, context = call.context) =>
            step.guard({ ...call, request, context, proceed }),
        call.proceed
      )
      return pass(call.request)
    }
  }
}

type Lists<Message> = {
  [Key in keyof Message]-?: NonNullable<Message[Key]> extends readonly unknown[] ? Key : never
}[keyof Message]
type ItemOf<List> = NonNullable<List> extends readonly (infer Item)[] ? Item : never

/** Where a request has its items, and the response the answers to them. */
export interface Itemized<Items, Answers> {
  readonly items: Items
  readonly answers: Answers
  /** The handler is asked even when no item is left, for the rest of the response. */
  readonly always?: true
}

/** The client needs a right on each thing that the request lists. Those that it lacks are refused, the others answered. */
export function onEach<
  Request,
  RequestInput,
  Response,
  ResponseInput,
  Items extends Lists<Request>,
  Answers extends Lists<ResponseInput>
>(
  _api: Api<Request, RequestInput, Response, ResponseInput>,
  right: Right,
  lists: Itemized<Items, Answers> & {
    readonly name: (item: ItemOf<Request[Items]>) => string
    /** A right on the cluster that does as well, for all of them. */
    readonly or?: Right
  }
): Access<Request, ResponseInput> {
  return {
    needs: [{ rights: lists.or === undefined ? [right] : [lists.or, right] }],
    guard: (call) => {
      const { client } = call
      if (lists.or !== undefined && client.has(lists.or)) return call.proceed(call.request)
      return splitItems(call, lists, (item) => client.check(right, lists.name(item)))
    }
  }
}

/**
 * Lets the handler answer for the items that are not refused, and adds the refusals. A refused item costs one call of
 * `refuse`, because each refusal has its own message.
 */
export function splitItems<Request, ResponseInput, Items extends Lists<Request>, Answers extends Lists<ResponseInput>>(
  call: Pick<GuardedCall<Request, ResponseInput>, 'request' | 'proceed' | 'refuse'>,
  { items: itemsKey, answers: answersKey, always }: Itemized<Items, Answers>,
  refusalOf: (item: ItemOf<Request[Items]>) => Failure | undefined
): Answer<ResponseInput> {
  const { request, proceed, refuse } = call
  const items = request[itemsKey] as readonly ItemOf<Request[Items]>[]
  const failures = items.map(refusalOf)
  if (failures.every((failure) => failure === undefined)) return proceed(request)
  const only = (some: readonly unknown[]): Request => ({ ...request, [itemsKey]: some })
  const allowed = items.filter((_, index) => failures[index] === undefined)
  const join = (first: ResponseInput | undefined): ResponseInput | undefined => {
    const refused = items.flatMap((item, index) => {
      const failure = failures[index]
      return failure === undefined ? [] : [refuse(failure, only([item]))]
    })
    const responses = first === undefined || allowed.length === 0 ? refused : [first, ...refused]
    const answers = responses.flatMap((response) => response[answersKey] as readonly unknown[])
    return { ...(first ?? responses[0]!), [answersKey]: answers }
  }
  return allowed.length === 0 && always !== true ? join(undefined) : after(proceed(only(allowed)), join)
}

/** Changes an answer, now or when it is there. */
function after<ResponseInput>(
  answer: Answer<ResponseInput>,
  change: (response: ResponseInput | undefined) => ResponseInput | undefined
): Answer<ResponseInput> {
  return answer instanceof Promise ? answer.then(change) : change(answer)
}

/** As `after`, for APIs that always have a response. */
export function withResponse<ResponseInput>(
  answer: Answer<ResponseInput>,
  change: (response: ResponseInput) => ResponseInput
): Answer<ResponseInput> {
  return after(answer, (response) => response && change(response))
}
