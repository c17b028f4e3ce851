import type { Runner } from '@gregor/jobs'
import { hasJobs } from '@gregor/metadata'
import type { RunningNode } from '../node/node.ts'
import { jobKinds } from './job-kinds.ts'
import type { ServiceContext } from './service.ts'

/** Loads the job runner only once the jobs topic exists, so that brokers without jobs never load its code. */
export class NodeJobs {
  readonly #context: ServiceContext
  readonly #unsubscribe: () => void
  #runner: Promise<Runner | undefined> | undefined
  #isReady = false

  constructor(context: ServiceContext) {
    this.#context = context
    const { controller } = context.node
    this.#unsubscribe = controller.onDelta(() => this.#loadIfNeeded())
    controller.lifecycle.ready.then(
      () => {
        this.#isReady = true
        this.#loadIfNeeded()
      },
      () => {}
    )
  }

  async stop(): Promise<void> {
    this.#isReady = false
    this.#unsubscribe()
    await (await this.#runner)?.stop()
  }

  #loadIfNeeded(): void {
    const { node, logger } = this.#context
    if (!this.#isReady || this.#runner !== undefined || !hasJobs(node.controller.image)) return
    this.#runner = load(node).catch((error: unknown) => {
      // Loading may have failed because the process ran out of file descriptors, so retry on the next metadata change.
      this.#runner = undefined
      logger.error({ err: error }, 'cannot load the job runner')
      return undefined
    })
  }
}

async function load({ http, replicas }: RunningNode): Promise<Runner> {
  const [{ startRunner }, node] = await Promise.all([import('@gregor/jobs'), http()])
  return startRunner(node, { kinds: jobKinds, isIsolated: () => replicas.isolation() !== undefined })
}
