import type { Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { Api } from '@gregor/protocol'
import type { MetadataSource } from '../ports.ts'
import type { Answer, Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'
import type { ClientPermissions } from './client-permissions.ts'
import type { Permission } from './permissions.ts'

export interface Need {
  /** Any one of these permissions is sufficient. */
  readonly permissions: readonly Permission[]
  /** The condition under which the requirement applies. If undefined, it always applies. */
  readonly when?: string
  /**
   * If set, a request succeeds even if the client lacks this permission. The response then omits the items that the
   * client is not authorized to see.
   */
  readonly hides?: true
}

export interface AccessPorts {
  readonly metadata: MetadataSource
  readonly scheduler: Scheduler
  readonly settings: () => Pick<BrokerConfigValues, 'auto.create.topics.enable'>
}

/** A request that has not yet been passed to its handler. */
export interface GuardedCall<Request, ResponseInput> {
  readonly request: Request
  readonly context: RequestContext
  readonly client: ClientPermissions
  readonly ports: AccessPorts
  proceed(this: void, request: Request, context?: RequestContext): Answer<ResponseInput>
  /** Builds the same error response as for a handler failure. */
  refuse(this: void, failure: Failure, request?: Request): ResponseInput
}

/** The authorization rules for an API. If there is no authorizer, the rules are not checked. */
export interface Access<Request, ResponseInput> {
  readonly needs: readonly Need[]
  /** Either responds without calling the handler, or passes the authorized part of the request to the handler. */
  guard(call: GuardedCall<Request, ResponseInput>): Answer<ResponseInput>
}

export function anyone<Request, ResponseInput>(): Access<Request, ResponseInput> {
  return { needs: [], guard: ({ proceed, request }) => proceed(request) }
}

/** Passes the request to the handler, unless there is a reason to reject the entire request. */
export function proceedOrReject<Request, ResponseInput>(
  { request, proceed, refuse }: Pick<GuardedCall<Request, ResponseInput>, 'request' | 'proceed' | 'refuse'>,
  refusal: Failure | undefined
): Answer<ResponseInput> {
  return refusal === undefined ? proceed(request) : refuse(refusal)
}

/** Requires one of these permissions on the cluster. Otherwise the entire request is rejected. */
export function onCluster<Request, ResponseInput>(
  ...permissions: readonly [Permission, ...Permission[]]
): Access<Request, ResponseInput> {
  return {
    needs: [{ permissions }],
    guard: (call) => {
      const { client } = call
      const others = permissions.slice(0, -1)
      return proceedOrReject(
        call,
        others.some((permission) => client.has(permission)) ? undefined : client.check(permissions.at(-1)!)
      )
    }
  }
}

/** Requires a permission on the single resource that the request names. Without it, the entire request is rejected. */
export function onOne<Request, RequestInput, Response, ResponseInput>(
  _api: Api<Request, RequestInput, Response, ResponseInput>,
  permission: Permission,
  nameOf: (request: Request) => string
): Access<Request, ResponseInput> {
  return {
    needs: [{ permissions: [permission] }],
    guard: (call) => proceedOrReject(call, call.client.check(permission, nameOf(call.request)))
  }
}

/** Applies all of the given rules, in order. */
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

/** Names two fields: the list of items in the request, and the list of their results in the response. */
export interface Itemized<Items, Answers> {
  readonly items: Items
  readonly answers: Answers
  /** If set, the handler is called even when all items were rejected, so that it can complete the response. */
  readonly always?: true
}

/** Requires a permission on each listed resource. Unauthorized items are rejected and the rest are handled. */
export function onEach<
  Request,
  RequestInput,
  Response,
  ResponseInput,
  Items extends Lists<Request>,
  Answers extends Lists<ResponseInput>
>(
  _api: Api<Request, RequestInput, Response, ResponseInput>,
  permission: Permission,
  lists: Itemized<Items, Answers> & {
    readonly name: (item: ItemOf<Request[Items]>) => string
    /** A client that has this permission on the cluster is authorized for all items. */
    readonly or?: Permission
  }
): Access<Request, ResponseInput> {
  return {
    needs: [{ permissions: lists.or === undefined ? [permission] : [lists.or, permission] }],
    guard: (call) => {
      const { client } = call
      if (lists.or !== undefined && client.has(lists.or)) return call.proceed(call.request)
      return splitItems(call, lists, (item) => client.check(permission, lists.name(item)))
    }
  }
}

/** Passes the authorized items to the handler. `refuse` builds a separate error for each rejected item. */
export function splitItems<Request, ResponseInput, Items extends Lists<Request>, Answers extends Lists<ResponseInput>>(
  call: Pick<GuardedCall<Request, ResponseInput>, 'request' | 'proceed' | 'refuse'>,
  { items: itemsKey, answers: responsesKey, always }: Itemized<Items, Answers>,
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
    const answers = responses.flatMap((response) => response[responsesKey] as readonly unknown[])
    return { ...(first ?? responses[0]!), [responsesKey]: answers }
  }
  return allowed.length === 0 && always !== true ? join(undefined) : after(proceed(only(allowed)), join)
}

/** Transforms a response, synchronously or once its promise resolves. */
function after<ResponseInput>(
  answer: Answer<ResponseInput>,
  change: (response: ResponseInput | undefined) => ResponseInput | undefined
): Answer<ResponseInput> {
  return answer instanceof Promise ? answer.then(change) : change(answer)
}

/** Like `after`, for APIs that always have a response. */
export function withResponse<ResponseInput>(
  answer: Answer<ResponseInput>,
  change: (response: ResponseInput) => ResponseInput
): Answer<ResponseInput> {
  return after(answer, (response) => response && change(response))
}
