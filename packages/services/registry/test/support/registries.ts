import { type Scheduler, silentLogger } from '@gregor/base'
import {
  type HttpResponse,
  type Caller,
  errorResponse,
  HttpError,
  httpErrorOf,
  type HttpRequest,
  type BrokerRequest,
  type Permission,
  Router,
  type WholeResponse
} from '@gregor/http'
import { inlineSchemaService } from '@gregor/schemas/engine'
import { Registry } from '../../src/registry.ts'
import { registryRoutes } from '../../src/routes/index.ts'
import { MemoryLog } from './memory-log.ts'

interface Options {
  readonly broker?: number
  readonly headers?: Readonly<Record<string, string>>
  /** Permissions such as 'Write orders' or 'AlterConfigs cluster'. Defaults to all permissions. */
  readonly permissions?: readonly string[]
}

const router = new Router(registryRoutes)

/**
 * Simulates the registries of several brokers that share one topic. The real routes are used, but without sockets.
 * Timers fire immediately and advance the clock.
 */
export class Registries {
  readonly log = new MemoryLog()
  readonly warnings: string[] = []
  readonly audited: string[] = []
  readonly scheduler: Scheduler = {
    defer: queueMicrotask,
    after: (ms, task) => {
      this.nowMs += ms
      const timer = setImmediate(task)
      return { cancel: () => clearImmediate(timer) }
    }
  }
  nowMs = 0
  bytesMax = Infinity
  whyForbidden: string | undefined
  readonly #registries = new Map<number, Registry>()

  at(nodeId: number): Registry {
    const { log, scheduler, bytesMax } = this
    const clock = { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs }
    const logger = { ...silentLogger, warn: (_fields: object, text: string) => void this.warnings.push(text) }
    const ports = {
      nodeId,
      log,
      create: () => log.create(),
      claim: () => log.claim(),
      scheduler,
      bytesMax,
      clock,
      logger,
      whyForbidden: () => this.whyForbidden,
      stopping: new AbortController().signal
    }
    if (!this.#registries.has(nodeId)) this.#registries.set(nodeId, new Registry(ports, inlineSchemaService()))
    return this.#registries.get(nodeId)!
  }

  compactAndRestart(): void {
    this.log.compact()
    this.#registries.clear()
  }

  /** Sends a request like 'GET /subjects', by default to a follower. Returns the body or the error code. */
  readonly ask = async (line: string, json?: unknown, options?: Options): Promise<unknown> => {
    const { status, body } = await this.send(line, json, options)
    if (status === 204) return status
    const response = JSON.parse(body.toString()) as { readonly error_code?: number }
    return response.error_code ?? response
  }

  /** Returns the schema id, or the error code. */
  readonly register = async (subject: string, json: unknown, options?: Options): Promise<number> => {
    const response = await this.ask(`POST /subjects/${encodeURIComponent(subject)}/versions`, json, options)
    return typeof response === 'number' ? response : (response as { readonly id: number }).id
  }

  send(line: string, json?: unknown, { broker = 2, headers = {}, permissions }: Options = {}): Promise<WholeResponse> {
    const [method, url] = line.split(' ') as [BrokerRequest['method'], string]
    return this.#callerWith(permissions).askBroker(broker, { method, url, headers, body: JSON.stringify(json ?? null) })
  }

  #callerWith(permissions: readonly string[] | undefined): Caller {
    const may = (permission: Permission, name = 'cluster'): boolean =>
      permissions?.includes(`${permission.name} ${name}`) ?? true
    const caller: Partial<Caller> = {
      principal: 'User:test',
      may,
      require: (permission, name) => {
        if (!may(permission, name)) throw new HttpError(403, 'refused', { code: 40301 })
      },
      changed: ({ operation, resource, details }) => void this.audited.push(`${operation} ${resource} ${details}`),
      askBroker: (broker, question) =>
        this.#serve(broker, caller as Caller, question)
          .catch((error: unknown) => errorResponse(httpErrorOf(error)))
          .then(whole)
    }
    return caller as Caller
  }

  async #serve(
    broker: number,
    caller: Caller,
    { method, url, headers = {}, body = '' }: BrokerRequest
  ): Promise<HttpResponse> {
    const [path, query] = url.split('?')
    const { route, params } = router.find(method, path!)
    const request: Partial<HttpRequest> = {
      caller,
      headers,
      contentType: headers['content-type'] ?? '',
      query: new URLSearchParams(query),
      param: (name) => params.get(name)!,
      json: async () => JSON.parse(body.toString()),
      signal: new AbortController().signal,
      node: { scheduler: this.scheduler, part: () => this.at(broker) } as unknown as HttpRequest['node']
    }
    return route.handle(request as HttpRequest)
  }
}

async function whole({ body, ...response }: HttpResponse): Promise<WholeResponse> {
  const parts: (string | Uint8Array)[] = []
  if (typeof body === 'function') await body({ write: async (part) => void parts.push(part) })
  else parts.push(body)
  return { ...response, body: Buffer.concat(parts.map((part) => Buffer.from(part))) }
}
