import { invariant } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ApiKey, type Api } from '@gregor/protocol'
import type { Access } from '../access/access.ts'
import type { Handler } from './handler.ts'

type AnyApi = Api<unknown, unknown, unknown, unknown>

/** An API and the factory for its handler. Each numbered file in `handlers/` exports one. */
export interface ApiHandler<Ports, Request = unknown, ResponseInput = unknown> {
  readonly api: AnyApi
  readonly create: (ports: Ports) => Handler<Request, ResponseInput>
}

/** Pairs an API with its handler, and checks that the types of their messages match. */
export function serve<Request, RequestInput, Response, ResponseInput, Ports>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  create: (ports: Ports) => Handler<Request, ResponseInput>
): ApiHandler<Ports, Request, ResponseInput> {
  return { api, create }
}

/** A row in the API table. It defines the rules that apply to a request before its handler is called. */
export interface ApiRow<Ports> {
  readonly handler: ApiHandler<Ports>
  readonly access: Access<unknown, unknown>
  /** True if brokers also send this request. For example, coordinators and migrated nodes send it to leaders. */
  readonly betweenBrokers?: boolean
}

/** Builds a row, checking that its access rules match the handler's message types. */
export function row<Ports, Request, ResponseInput>(
  handler: ApiHandler<Ports, Request, ResponseInput>,
  access: Access<NoInfer<Request>, NoInfer<ResponseInput>>,
  more: Pick<ApiRow<Ports>, 'betweenBrokers'> = {}
): ApiRow<Ports> {
  return { handler, access, ...more }
}

export interface AdvertisedApi {
  readonly apiKey: number
  readonly name: string
  readonly minVersion: number
  readonly maxVersion: number
}

export interface ServedApi extends Omit<ApiRow<never>, 'handler'> {
  readonly api: AnyApi
  readonly handler: Handler<unknown, unknown>
}

/** A broker's APIs, indexed by key for the dispatcher. */
export class ApiRegistry {
  private readonly byKey: ReadonlyMap<number, ServedApi>

  constructor(apis: readonly ServedApi[]) {
    this.byKey = new Map(apis.map((served) => [served.api.key, withCommonShape(served)]))
    invariant(this.byKey.size === apis.length, 'two handlers have the same API key', {
      keys: apis.map(({ api }) => api.key)
    })
    invariant(this.byKey.has(ApiKey.ApiVersions), 'ApiVersions must have a handler')
  }

  get(apiKey: number): ServedApi | undefined {
    return this.byKey.get(apiKey)
  }

  [Symbol.iterator](): IterableIterator<ServedApi> {
    return this.byKey.values()
  }
}

/** Objects that were built with spread syntax differ in shape, so each new kind of request would deoptimize dispatch. */
function withCommonShape({ api, handler, access, betweenBrokers = false }: ServedApi): ServedApi {
  return { api, handler, access, betweenBrokers }
}

/** Intercepts client requests before they reach their handlers. `image` is always this broker's latest metadata. */
export type InterceptRequests = (apis: ApiRegistry, image: MetadataImage) => ApiRegistry
