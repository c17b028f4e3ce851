import { pause, Semaphore } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import type { LinkPorts } from '../ports.ts'
import { hasSameSource, openSource, type Source, sourceProblem } from '../source.ts'
import { type Comparison, type Problem, ProblemError, type Round, type Task } from './task.ts'

/** `gregor link status` lists all problems. A round logs only this many new ones. */
const LOGGED_MAX = 10

/**
 * Repeats a task until it is stopped. Each task has its own connections to the source, because a broker handles the
 * requests of one connection in order, and a long listing of topics would delay the offsets.
 */
export class TaskRunner {
  /** The start time of the most recent round that reached the source. */
  contactMs: number | undefined
  readonly #ports: LinkPorts
  readonly #link: string
  readonly #task: Task
  readonly #oneAtATime = new Semaphore(1)
  readonly #stop = new AbortController()
  #open: { readonly source: Source; readonly link: Link } | undefined
  /** The result of the last round that completed. */
  #found: readonly Problem[] = []
  #failure: { readonly problem: Problem; readonly isOfSource: boolean } | undefined

  constructor(ports: LinkPorts, link: string, task: Task) {
    this.#ports = ports
    this.#link = link
    this.#task = task
    void this.#repeat()
  }

  /**
   * Uses the link's current state, because a round that is waiting for an unreachable source may still be running after
   * a failover.
   */
  get problems(): readonly Problem[] {
    const link = this.#ports.image.links.get(this.#link)
    if (link === undefined || !this.#task.isNeeded(link)) return []
    // After a failover, the old source is expected to be unreachable.
    if (this.#failure === undefined || (link.state === 'ended' && this.#failure.isOfSource)) return this.#found
    return [this.#failure.problem, ...this.#found]
  }

  /** Undefined until a round has succeeded. */
  get differences(): readonly Problem[] | undefined {
    const link = this.#ports.image.links.get(this.#link)
    return link === undefined || this.contactMs === undefined ? undefined : this.#task.differences?.(link)
  }

  findsDifferences(link: Link): boolean {
    return this.#task.differences !== undefined && this.#task.isNeeded({ ...link, state: 'running' })
  }

  canCompare(link: Link): boolean {
    const task = this.#task
    return (
      (task.compare !== undefined || task.differences !== undefined) && task.isNeeded({ ...link, state: 'running' })
    )
  }

  /** Brings `differences` up to date, and returns what else differs. Rejects with a KafkaError if it cannot tell. */
  async compare(comparison: Comparison): Promise<readonly Problem[]> {
    const isRunning = comparison.link.state === 'running'
    if (isRunning) await this.runNow()
    if (this.#task.compare === undefined) {
      const reason = isRunning ? this.#failure?.problem.message : 'the link is paused'
      if (reason !== undefined) throw new KafkaError(reason)
      return []
    }
    const found = await this.#task.compare(comparison)
    if (found.length === 0 || !isRunning) return found
    // A change that was made at the source a moment ago is still on its way. Some tasks need two rounds for it.
    await this.runNow()
    await this.runNow()
    const suspects = new Set(found.map(({ code, topic }) => `${code} ${topic}`))
    return (await this.#task.compare(comparison)).filter(({ code, topic }) => suspects.has(`${code} ${topic}`))
  }

  /** Runs an ordinary round ahead of its time. A failure becomes one of the `problems`. */
  runNow(): Promise<void> {
    return this.#oneAtATime.run(() => this.#round())
  }

  /** Runs a final round, which must apply all pending changes for the given topics. */
  runFinal(link: Link, finalTopics: ReadonlySet<string>): Promise<void> {
    // A paused link can be promoted too.
    if (!this.#task.isNeeded({ ...link, state: 'running' })) return Promise.resolve()
    return this.#oneAtATime.run(async () => void (await this.#run(link, finalTopics)))
  }

  /** Ends a round that is waiting for a response from addresses that the link no longer has. */
  onLinkChanged(link: Link): void {
    if (this.#open !== undefined && !hasSameSource(this.#open.link, link)) this.#close()
  }

  /** Does not wait for the current round, which may be connecting to a source that never responds. */
  stop(): void {
    this.#stop.abort()
    this.#close()
  }

  async #repeat(): Promise<void> {
    const { clock, scheduler } = this.#ports
    const { signal } = this.#stop
    while (!signal.aborted) {
      const startMs = clock.monotonicMs()
      const before = this.problems
      await this.runNow()
      this.#logNew(before)
      const tookMs = clock.monotonicMs() - startMs
      const { intervalMs } = this.#task
      // If rounds are slow, the source is large or overloaded, so pause between rounds.
      await pause(scheduler, Math.max(intervalMs - tookMs, Math.min(tookMs, intervalMs)), signal)
    }
  }

  #logNew(before: readonly Problem[]): void {
    const known = new Set(before.map(({ code, topic }) => `${code} ${topic}`))
    const added = this.problems.filter(({ code, topic }) => !known.has(`${code} ${topic}`))
    for (const { code, topic, message } of added.slice(0, LOGGED_MAX))
      this.#ports.logger.warn({ link: this.#link, code, topic }, message)
  }

  async #round(): Promise<void> {
    const { image, logger } = this.#ports
    const link = image.links.get(this.#link)
    if (link === undefined || !this.#task.isNeeded(link)) {
      this.#found = []
      this.#failure = undefined
      return this.#close()
    }
    try {
      this.#found = await this.#run(link)
      this.#failure = undefined
    } catch (error) {
      if (this.#stop.signal.aborted) return
      if (!(error instanceof KafkaError)) logger.error({ link: link.name, err: error }, 'A link failed to copy state')
      this.#failure =
        error instanceof ProblemError
          ? { problem: error.problem, isOfSource: false }
          : { problem: sourceProblem(error, link), isOfSource: true }
    }
  }

  async #run(link: Link, finalTopics?: Round['finalTopics']): Promise<readonly Problem[]> {
    const startMs = this.#ports.clock.monotonicMs()
    try {
      const problems = await this.#task.run({ link, source: await this.#source(link), finalTopics })
      this.contactMs = startMs
      return problems
    } catch (error) {
      // The next round reads the client file again, which the operator may have corrected.
      if (!(error instanceof ProblemError)) this.#close()
      throw error
    }
  }

  async #source(link: Link): Promise<Source> {
    if (this.#open === undefined || !hasSameSource(this.#open.link, link)) {
      this.#close()
      if (!this.#stop.signal.aborted) this.#open = { source: await openSource(this.#ports, link), link }
    }
    if (this.#open !== undefined && !this.#stop.signal.aborted) return this.#open.source
    this.#close()
    throw new KafkaError(`broker ${this.#ports.nodeId} no longer manages link ${link.name}`)
  }

  #close(): void {
    this.#open?.source.close()
    this.#open = undefined
  }
}
