import { asError, type Timer } from '@gregor/base'
import type { MetadataDelta } from '@gregor/metadata'
import { Emptier } from './emptier.ts'
import type { TopicPorts } from './ports.ts'
import { Scribe } from './scribe.ts'

/** A restore waits for some of these, to be sure that a cluster is gone. */
const ROUND_MS_MAX = 30_000
const ROUND_MS_MIN = 1000
/** Changes of the metadata within this time share a round. */
const SOON_MS = 100

/** On the active controller: looks after what the bucket has of whole topics. */
export class TopicKeeper {
  readonly #ports: TopicPorts
  readonly #everyMs: number
  /** Made anew when this node becomes the active controller, since another one has changed the bucket. */
  #workers: { readonly scribe: Scribe; readonly emptier: Emptier } | undefined
  /** The jobs under way. None waits for another: a cluster that deletes for hours still shows that it lives. */
  readonly #running = new Set<string>()
  /** The jobs whose failure is logged. */
  readonly #failing = new Set<string>()
  #timer: Timer | undefined
  #soon: Timer | undefined
  #isClosed = false

  constructor(ports: TopicPorts) {
    this.#ports = ports
    const intervalMs = ports.config.values['remote.log.manager.task.interval.ms']
    this.#everyMs = Math.min(Math.max(intervalMs, ROUND_MS_MIN), ROUND_MS_MAX)
    this.#roundLater()
  }

  apply({ configs, partitions, removedTopics }: MetadataDelta): void {
    if (!this.#isActive) return void (this.#workers = undefined)
    const isNews = configs.length + removedTopics.length > 0 || partitions.some(({ before }) => before === undefined)
    if (!isNews && this.#workers !== undefined) return
    this.#soon ??= this.#ports.scheduler.after(SOON_MS, () => {
      this.#soon = undefined
      this.#round()
    })
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    this.#soon?.cancel()
  }

  get #isActive(): boolean {
    return this.#ports.controller.isActive && !this.#isClosed
  }

  #roundLater(): void {
    this.#timer = this.#ports.scheduler.after(this.#everyMs, () => {
      this.#roundLater()
      this.#round()
    })
  }

  #round(): void {
    if (!this.#isActive) return void (this.#workers = undefined)
    this.#workers ??= { scribe: new Scribe(this.#ports), emptier: new Emptier(this.#ports) }
    const { scribe, emptier } = this.#workers
    void this.#run('write the cluster heartbeat', () => scribe.sign(this.#everyMs))
    void this.#run('write topic manifests', () => scribe.writeNotes())
    void this.#run('delete the objects of deleted topics', () => this.#empty(emptier))
  }

  /** Topics take turns, and one that fails does not hold up the others. */
  async #empty(emptier: Emptier): Promise<void> {
    const waiting = new Set(emptier.due().keys())
    let failure: Error | undefined
    while (waiting.size > 0 && this.#isActive) {
      const due = emptier.due()
      for (const topicId of waiting) {
        const leftover = due.get(topicId)
        try {
          if (leftover !== undefined && this.#isActive && (await emptier.step(topicId, leftover))) continue
        } catch (error) {
          failure = asError(error)
        }
        waiting.delete(topicId)
      }
    }
    if (failure !== undefined) throw failure
  }

  async #run(job: string, work: () => Promise<void>): Promise<void> {
    if (this.#running.has(job)) return
    this.#running.add(job)
    try {
      await work()
      this.#failing.delete(job)
    } catch (error) {
      const { message } = asError(error)
      if (this.#isActive && !this.#failing.has(job))
        this.#ports.logger.warn({}, `tiered storage cannot ${job}: ${message}`)
      this.#failing.add(job)
    }
    this.#running.delete(job)
  }
}
