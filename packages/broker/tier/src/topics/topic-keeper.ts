import { asError, type Timer } from '@gregor/base'
import type { MetadataDelta } from '@gregor/metadata'
import { ObjectDeleter } from './object-deleter.ts'
import type { TopicPorts } from './ports.ts'
import { ManifestWriter } from './manifest-writer.ts'

/** A restore waits for several of these intervals before it concludes that a cluster is gone. */
const ROUND_MS_MAX = 30_000
const ROUND_MS_MIN = 1000
/** Metadata changes that occur within this interval are handled in a single round. */
const SOON_MS = 100

export const roundMsOf = ({ config }: TopicPorts): number =>
  Math.min(Math.max(config.values['remote.log.manager.task.interval.ms'], ROUND_MS_MIN), ROUND_MS_MAX)

/** Maintains the topic-level data in the bucket. Runs on the active controller. */
export class TopicKeeper {
  readonly #ports: TopicPorts
  readonly #everyMs: number
  /** Recreated when this node becomes the active controller, since another controller may have changed the bucket. */
  #workers: { readonly manifestWriter: ManifestWriter; readonly objectDeleter: ObjectDeleter } | undefined
  /** The jobs in progress. They run independently, so that heartbeats continue during a deletion that takes hours. */
  readonly #running = new Set<string>()
  /** The failing jobs whose errors have already been logged. */
  readonly #failing = new Set<string>()
  #timer: Timer | undefined
  #soon: Timer | undefined
  #isClosed = false

  constructor(ports: TopicPorts) {
    this.#ports = ports
    this.#everyMs = roundMsOf(ports)
    this.#roundLater()
  }

  apply({ configs, partitions, removedTopics }: MetadataDelta): void {
    if (!this.#isActive) return void (this.#workers = undefined)
    const hasChanged =
      configs.length + removedTopics.length > 0 || partitions.some(({ before }) => before === undefined)
    if (!hasChanged && this.#workers !== undefined) return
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
    this.#workers ??= { manifestWriter: new ManifestWriter(this.#ports), objectDeleter: new ObjectDeleter(this.#ports) }
    const { manifestWriter, objectDeleter } = this.#workers
    void this.#run('write the cluster heartbeat', () => manifestWriter.writeHeartbeat(this.#everyMs))
    void this.#run('write topic manifests', () => manifestWriter.writeNotes())
    void this.#run('delete the objects of deleted topics', () => this.#empty(objectDeleter))
  }

  /** Processes topics round-robin, so that a failing topic does not block the others. */
  async #empty(objectDeleter: ObjectDeleter): Promise<void> {
    const waiting = new Set(objectDeleter.due().keys())
    let failure: Error | undefined
    while (waiting.size > 0 && this.#isActive) {
      const due = objectDeleter.due()
      for (const topicId of waiting) {
        const leftover = due.get(topicId)
        try {
          if (leftover !== undefined && this.#isActive && (await objectDeleter.step(topicId, leftover))) continue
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
