import { type KafkaError, partitionText, retry } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import type { LinkContext } from '../../parts.ts'
import type { SyncReport } from '../../reports.ts'
import { sourceProblem } from '../../source.ts'
import { QueueCopy } from '../queues/queue-copy.ts'
import { compareOffsets } from '../../verify/compare-offsets.ts'
import { groupMatcher, selectTopics, topicMatcher } from '../select-topics.ts'
import { type Comparison, locally, mirrorTopics, type Problem, ProblemError, type Round, type Task } from '../task.ts'
import { OffsetWriter } from './offset-writer.ts'
import { type GroupOffsets, readOffsets } from './read-offsets.ts'
import { applicableOffsets, type Progress, type Reading, whatDelays, withReading } from './readings.ts'
import { readTopicStates } from './source-ends.ts'

/**
 * Under load, the records that a reading refers to arrive just after the reading. Checking again after this delay
 * avoids waiting a whole interval.
 */
const SECOND_LOOK_MS = 250
/**
 * Delays and failures are reported only after this long. Shorter ones are normal, for example while a transaction is
 * open or a coordinator moves.
 */
const DELAY_REPORTED_MS = 30_000
const FAILURE_REPORTED_MS = 5000

/** Copies group offsets once the records that they refer to have been mirrored. */
export class OffsetCopier implements Task {
  readonly intervalMs = 1000
  readonly #context: LinkContext
  readonly #cannotBeMirrored: (topic: string) => boolean
  readonly #writer: OffsetWriter
  readonly #queues: QueueCopy
  #waiting: readonly Reading[] = []
  #latest: ReadonlyMap<string, GroupOffsets> = new Map()
  /** Readings in which some groups are missing. They are ignored when the age of the offsets is computed. */
  readonly #incomplete = new WeakSet<Reading>()
  #appliedMs: number | undefined
  #failingSinceMs: number | undefined

  constructor(context: LinkContext, cannotBeMirrored: (topic: string) => boolean) {
    this.#context = context
    this.#cannotBeMirrored = cannotBeMirrored
    this.#queues = new QueueCopy(context)
    this.#writer = new OffsetWriter(context, this.#queues)
  }

  compare = (comparison: Comparison): Promise<Problem[]> => compareOffsets(this.#context, comparison)

  isNeeded = (link: Link): boolean => link.state === 'running' && link.groups.length > 0

  differences = (link: Link): Problem[] => [...this.#writer.owners.differences(link), ...this.#queues.differences()]

  report(): Pick<SyncReport, 'offsetsAgeMs' | 'copiedGroups' | 'localGroups'> {
    const groups = [...this.#latest.values()]
    return {
      offsetsAgeMs: this.#appliedMs === undefined ? undefined : this.#context.clock.monotonicMs() - this.#appliedMs,
      copiedGroups: groups.filter(this.#writer.isCopied).length,
      localGroups: groups.flatMap((found) => (this.#writer.isLocal(found) ? [found.group] : [])).sort()
    }
  }

  async run(round: Round): Promise<Problem[]> {
    if (round.finalTopics !== undefined) return this.#finish(round)
    const nowMs = this.#context.clock.monotonicMs()
    const failingSinceMs = this.#failingSinceMs ?? nowMs
    const isReported = (error: KafkaError): boolean => !error.retriable || nowMs - failingSinceMs >= FAILURE_REPORTED_MS
    // Offsets that were read earlier are still applied, even if the source has just become unreachable.
    const [read] = await Promise.allSettled([this.#read(round)])
    let failure = read.status === 'fulfilled' ? read.value : undefined
    let delay: string | undefined
    try {
      delay = await this.#applyNewest(round)
      if (delay !== undefined) {
        await round.source.pause(SECOND_LOOK_MS)
        delay = await this.#applyNewest(round)
      }
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error
      failure = error
    }
    if (read.status === 'rejected') throw read.reason
    this.#failingSinceMs = failure && failingSinceMs
    const problems: Problem[] = []
    if (failure !== undefined && isReported(failure))
      problems.push(failure instanceof ProblemError ? failure.problem : sourceProblem(failure, round.link))
    if (delay !== undefined && nowMs - this.#waiting[0]!.atMs >= DELAY_REPORTED_MS) problems.push(delayProblem(delay))
    return problems
  }

  async #finish(round: Round): Promise<Problem[]> {
    await retry(round.source, async () => {
      const failure = await this.#read(round)
      if (failure !== undefined) throw failure
    })
    await retry(round.source, async () => {
      const delay = await this.#applyNewest(round)
      if (delay !== undefined) throw new ProblemError(delayProblem(delay), { retriable: true })
    })
    return []
  }

  /**
   * Reads the source's offsets and queues the result, unless nothing has changed. If some groups could not be read,
   * returns the first error.
   */
  async #read(round: Round): Promise<KafkaError | undefined> {
    const { link, source, finalTopics } = round
    const { clock, image } = this.#context
    const atMs = clock.monotonicMs()
    const mirrors = mirrorTopics(image, link.name)
    const isSelected = topicMatcher(link)
    const read = await readOffsets(source.cluster, {
      isGroupWanted: groupMatcher(link),
      isTopicWanted: (topic) =>
        finalTopics?.has(topic) ?? (mirrors.has(topic) || (this.#isAwaited(topic) && isSelected(topic))),
      requiresStable: finalTopics !== undefined
    })
    const { groups, failures } = await this.#queues.complete(round, read)
    await locally('list its groups', this.#writer.survey(link))
    await this.#writer.owners.compare(round, groups, read.failures.length === 0)
    if (finalTopics === undefined) this.#latest = groups
    const isComplete = failures.length === 0 && finalTopics === undefined
    if ([...groups.values()].some((group) => this.#writer.dueOf(group).length > 0)) {
      const topics = await readTopicStates(source.cluster, (all) => [
        ...all.filter(({ name }) => mirrors.has(name!)),
        ...selectTopics(link, all).filter(({ name }) => !mirrors.has(name))
      ])
      const reading = { atMs, groups, topics }
      if (!isComplete) this.#incomplete.add(reading)
      this.#waiting = withReading(this.#waiting, reading)
    } else if (failures.length === 0) {
      // This cluster already has the newest offsets, so applying an older reading would only rewind them.
      this.#waiting = []
      if (isComplete) this.#appliedMs = atMs
    }
    return failures.find(({ retriable }) => !retriable) ?? failures[0]
  }

  /**
   * Applies the newest reading whose records have arrived. If a newer reading is still waiting, returns the reason for
   * the delay.
   */
  async #applyNewest({ link, source }: Round): Promise<string | undefined> {
    if (this.#waiting.length === 0) return undefined
    const reports = await this.#context.partitionReports(link.name)
    const progress: Progress = {
      atMs: this.#context.clock.monotonicMs(),
      mirrors: mirrorTopics(this.#context.image, link.name),
      reports: new Map(reports.map((report) => [partitionText(report), report])),
      isAwaited: this.#isAwaited
    }
    const index = this.#waiting.findLastIndex((reading) => whatDelays(reading, progress) === undefined)
    const reading = this.#waiting[index]
    if (reading !== undefined) {
      const groups = Array.from(reading.groups.values(), (found) => ({
        ...found,
        offsets: applicableOffsets(reading, found, progress)
      }))
      // Discard the older readings, so that a failed write is retried only with this reading or a newer one.
      this.#waiting = this.#waiting.slice(index)
      await locally('store the offsets of groups', this.#writer.write(groups, source.stopping))
      this.#waiting = this.#waiting.slice(1)
      if (!this.#incomplete.has(reading)) this.#appliedMs = reading.atMs
    }
    return this.#waiting[0] && whatDelays(this.#waiting[0], progress)
  }

  readonly #isAwaited = (topic: string): boolean =>
    this.#context.image.topicByName(topic) === undefined && !this.#cannotBeMirrored(topic)
}

const delayProblem = (delay: string): Problem => ({
  code: 'offsets-delayed',
  message: `Group offsets cannot be applied yet, because ${delay}.`,
  nextStep:
    'Group offsets are applied only after all running mirrors have copied the corresponding records. Wait, or pause the topic that is causing the delay. A job that writes to a paused topic may skip input after a failover.'
})
