import { type ClientContext, type FetchPosition, KafkaError } from '@gregor/client'
import { kinds, linkManagerOf, type LinkProblem, type MetadataDelta } from '@gregor/metadata'
import type { HandOverOptions, LinkContext, StateCopier } from '../parts.ts'
import type { SyncReport } from '../reports.ts'
import type { StateComparison } from '../verify/compare-state.ts'
import { LinkSync } from './link-sync.ts'
import { handOverGroups } from './offsets/hand-over.ts'

const emptyReport: SyncReport = { copiedGroups: 0, localGroups: [], missingUsers: [], problems: [], differences: [] }

/** Runs a LinkSync for each link while this broker manages links. */
export class LinkStateCopier implements StateCopier {
  readonly #context: LinkContext
  readonly #links = new Map<string, LinkSync>()
  #isStopped = false

  constructor(context: LinkContext) {
    this.#context = context
    this.#update()
    context.metrics.onScrape(() => {
      for (const sync of this.#links.values()) sync.measure()
    })
  }

  apply(delta: MetadataDelta): void {
    if (delta.brokers.length > 0 || kinds.links.changedIn(delta).length > 0) this.#update()
  }

  report(link: string): SyncReport {
    return this.#links.get(link)?.report() ?? emptyReport
  }

  async copyNow(name: string, topics: readonly string[]): Promise<void> {
    const { link, sync } = this.#managed(name)
    await sync.copyNow(link, new Set(topics))
  }

  async refresh(name: string): Promise<void> {
    const { link, sync } = this.#managed(name)
    await sync.refresh(link)
  }

  async compare(name: string, source: ClientContext, topics: ReadonlySet<string>): Promise<StateComparison> {
    const { link, sync } = this.#managed(name)
    return sync.compare({ link, source, topics })
  }

  async handOverGroups(name: string, ends: readonly FetchPosition[], options: HandOverOptions): Promise<LinkProblem[]> {
    return handOverGroups(this.#context, this.#managed(name).link, ends, options)
  }

  #managed(name: string) {
    const { image, nodeId } = this.#context
    const link = image.links.get(name)
    const sync = this.#links.get(name)
    if (link === undefined || sync === undefined) throw new KafkaError(`broker ${nodeId} does not manage link ${name}`)
    return { link, sync }
  }

  stop(): Promise<void> {
    this.#isStopped = true
    this.#update()
    return Promise.resolve()
  }

  #update(): void {
    const { image, nodeId } = this.#context
    const isManager = !this.#isStopped && linkManagerOf(image) === nodeId
    const names = new Set(isManager ? image.links.values().map(({ name }) => name) : [])
    for (const [name, sync] of this.#links) {
      if (names.has(name)) sync.onLinkChanged(image.links.get(name)!)
      else {
        this.#links.delete(name)
        sync.stop()
      }
    }
    for (const name of names) if (!this.#links.has(name)) this.#links.set(name, new LinkSync(this.#context, name))
  }
}
