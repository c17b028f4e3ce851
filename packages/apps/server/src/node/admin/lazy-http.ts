import { asError, type Logger } from '@gregor/base'
import type { HttpNode } from '@gregor/http'
import type { HttpService, HttpServiceOptions, NodeExchange } from '@gregor/http/server'
import type { AnswerLink } from '@gregor/kafka-api'
import type { PeerHandlers } from '@gregor/rpc'

class NoHttpError extends Error {}

/** The components of a node that the HTTP services need. */
export interface HttpParts extends Pick<
  HttpServiceOptions,
  'broker' | 'whyNotServing' | 'openRelay' | 'quorum' | 'controllerId'
> {
  readonly linkCalls: HttpServiceOptions['loadCalls']
  readonly node: Omit<
    HttpServiceOptions['node'],
    'version' | 'recordsIn' | 'connectionsMax' | 'cacheDirectory' | 'local'
  >
}

export interface OpenHttp {
  readonly service: HttpService
  readonly serve: (exchange: NodeExchange) => Promise<void>
}

/** Loads the console, HTTP API and schema registry on first use, so that they cost nothing when unused. */
export class LazyHttp {
  readonly #open: () => Promise<OpenHttp> | undefined
  readonly #logger: Logger
  #opened: Promise<OpenHttp> | undefined
  #isClosed = false

  /** `open` returns undefined on a platform without HTTP. */
  constructor(open: () => Promise<OpenHttp> | undefined, logger: Logger) {
    this.#open = open
    this.#logger = logger
  }

  readonly node = async (): Promise<HttpNode> => (await this.#load()).service.node

  readonly serve = async (exchange: NodeExchange): Promise<void> => (await this.#load()).serve(exchange)

  readonly answerLink: AnswerLink = (...call) =>
    this.#load().then(
      ({ service }) => service.answerLink(...call),
      (error: unknown) => ({
        // Without HTTP, a broker has no calls for links, just like Kafka.
        status: error instanceof NoHttpError ? 404 : 503,
        body: Buffer.from(JSON.stringify({ message: asError(error).message }))
      })
    )

  readonly acceptRelay: PeerHandlers['relay'] = (stream) => {
    this.#load().then(
      ({ service }) => service.acceptRelay(stream),
      () => stream.close()
    )
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#opened?.then(
      ({ service }) => service.close(),
      () => {}
    )
  }

  async #load(): Promise<OpenHttp> {
    if (!this.#isClosed) {
      this.#opened ??= this.#open()?.catch((error: unknown) => {
        // Loading may have failed because the process ran out of file descriptors, so let the next request try again.
        this.#opened = undefined
        this.#logger.error({ err: error }, 'cannot load the HTTP services')
        throw error
      })
    }
    if (this.#opened === undefined)
      throw this.#isClosed
        ? new Error('This broker is shutting down.')
        : new NoHttpError('This broker does not serve HTTP.')
    return this.#opened
  }
}
