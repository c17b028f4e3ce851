import { asError, type Logger } from '@gregor/base'
import type { ControllerNode } from '@gregor/controller'
import type { HttpNode } from '@gregor/http'
import type { LinkPorts, Links } from '@gregor/link'
import { hasLinks, type MetadataDelta } from '@gregor/metadata'

/** The node components that cluster links depend on. */
export interface LinkParts extends Omit<LinkPorts, 'image' | 'local' | 'change' | 'dialSource' | 'call'> {
  readonly controller: Pick<ControllerNode, 'image' | 'client'>
  /** The HTTP services provide the client that a broker uses to call its own cluster. */
  readonly http: () => Promise<HttpNode>
}

export interface NodeLinksOptions {
  readonly image: LinkPorts['image']
  /** Returns undefined on a platform without links. */
  readonly open: () => Promise<Links> | undefined
  readonly whyNotServing: () => string | undefined
  readonly logger: Logger
}

/**
 * Loads the cluster link code only once a link exists or a command needs it, so that brokers without links have no
 * overhead.
 */
export class NodeLinks {
  readonly #options: NodeLinksOptions
  #opening: Promise<Links> | undefined
  #links: Links | undefined
  #isStopped = false

  constructor(options: NodeLinksOptions) {
    this.#options = options
  }

  /** Undefined until the code is loaded. */
  get loaded(): Links | undefined {
    return this.#links
  }

  readonly run: Links['run'] = async (command) => (await this.#load()).run(command)

  readonly calls = async (): Promise<Links['calls']> => (await this.#load()).calls

  readonly forwardWrites: Links['forwardWrites'] = async (request) => (await this.#load()).forwardWrites(request)

  readonly linkedTopics: Links['linkedTopics'] = async (...request) => (await this.#load()).linkedTopics(...request)

  apply(delta: MetadataDelta): void {
    const { image, whyNotServing } = this.#options
    if (this.#links !== undefined) this.#links.apply(delta)
    // A broker is unfenced only after it starts serving, so at least one metadata change always arrives after that
    // point.
    else if (hasLinks(image) && whyNotServing() === undefined) this.#load().catch(() => {})
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    const links = await this.#opening?.catch(() => undefined)
    this.#links = undefined
    await links?.stop()
  }

  async #load(): Promise<Links> {
    const { open, whyNotServing, logger } = this.#options
    const why = this.#isStopped ? 'it is shutting down' : whyNotServing()
    if (why !== undefined) throw new Error(`This node cannot serve links: ${why}`)
    this.#opening ??= open()?.then(
      (links) => (this.#links = links),
      (error: unknown) => {
        // Loading may have failed because the process ran out of file descriptors, so the next call tries again.
        this.#opening = undefined
        logger.error({ err: error }, 'cannot load the module that implements links')
        throw asError(error)
      }
    )
    if (this.#opening === undefined) throw new Error('This node does not support links')
    return this.#opening
  }
}
