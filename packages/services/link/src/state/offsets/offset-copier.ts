import { type KafkaError, retry } from '@gregor/client'
import { isReadOnly, type Link } from '@gregor/metadata'
import type { LinkContext } from '../../parts.ts'
import type { SyncReport } from '../../reports.ts'
import { sourceProblem } from '../../source.ts'
import { QueueCopy } from '../queues/queue-copy.ts'
import { compareOffsets } from '../../verify/compare-offsets.ts'
import { groupMatcher, selectTopics, topicMatcher } from '../select-topics.ts'
import {
  type Comparison,
  locally,
  mirrorTopics,
  type Problem,
  ProblemError,
  type Round,
  someOf,
  type Task
} from '../task.ts'
import { CutKeeper, type Survey } from './cut-keeper.ts'
import { CutReader, type SelectTopics } from './cut-reader.ts'
import { OffsetWriter } from './offset-writer.ts'
import { type GroupOffsets, readOffsets } from './read-offsets.ts'
import {
  applicableOffsets,
  heldTopics,
  isAtRest,
  isPastCut,
  type Reading,
  whatDelays,
  withReading
} from './readings.ts'
import { repeatedWork, shortfallOf } from './start-positions.ts'

const OFFSETS_INTERVAL_MS = 1000
/** A cut is taken less often if it delays the source's commits, or if asking the leaders takes long. */
const CUT_INTERVAL = { minMs: 250, maxMs: 3000, perHeldMs: 25, perSurveyMs: 10 }
/**
 * Under load, the records that a reading refers to arrive just after the reading. Checking again after a fraction of
 * the interval avoids waiting for all of it.
 */
const SECOND_LOOK = 1 / 4
/** If offsets have waited this long, the groups that have none here get the start of the log. */
const START_POSITIONS_MS = 3000
/**
 * Delays and failures are reported only after this long. Shorter ones are normal, for example while a leader or a
 * coordinator moves.
 */
const DELAY_REPORTED_MS = 30_000
const HELD_REPORTED_MS = 10_000
const FAILURE_REPORTED_MS = 5000

/** What was last read of the source's groups. */
interface Offsets extends Pick<Reading, 'atMs' | 'groups'> {
  readonly failures: readonly KafkaError[]
}

/** Takes cuts of the source. Once the mirrors have reached one, stores it, and then copies its group offsets. */
export class OffsetCopier implements Task {
  readonly #context: LinkContext
  readonly #cannotBeMirrored: (topic: string) => boolean
  readonly #writer: OffsetWriter
  readonly #queues: QueueCopy
  readonly #reader = new CutReader()
  readonly #cuts: CutKeeper
  #survey: Survey | undefined
  /** The cuts between two readings of all groups use these offsets again. */
  #recent: Offsets | undefined
  #behind: readonly Problem[] = []
  #waiting: readonly Reading[] = []
  #latest: ReadonlyMap<string, GroupOffsets> = new Map()
  /** Readings in which some groups are missing. They are ignored when the age of the offsets is computed. */
  readonly #incomplete = new WeakSet<Reading>()
  #appliedMs: number | undefined
  /** Unlike `#appliedMs`, this includes incomplete readings, and begins with the first round. */
  #writtenMs: number | undefined
  #protectedMs = -Infinity
  #failingSinceMs: number | undefined

  constructor(context: LinkContext, cannotBeMirrored: (topic: string) => boolean) {
    this.#context = context
    this.#cannotBeMirrored = cannotBeMirrored
    this.#cuts = new CutKeeper(context)
    this.#queues = new QueueCopy(context)
    this.#writer = new OffsetWriter(context, this.#queues)
  }

  compare = (comparison: Comparison): Promise<Problem[]> => compareOffsets(this.#context, comparison)

  get intervalMs(): number {
    if (this.#survey === undefined || this.#survey.cuts.size === 0) return OFFSETS_INTERVAL_MS
    const { minMs, maxMs, perHeldMs, perSurveyMs } = CUT_INTERVAL
    const surveyMs = Math.min(OFFSETS_INTERVAL_MS, perSurveyMs * this.#survey.tookMs)
    return Math.min(maxMs, Math.max(minMs, perHeldMs * this.#reader.heldMs, surveyMs))
  }

  isNeeded = (link: Link): boolean => link.state === 'running'

  differences = (link: Link): readonly Problem[] => [
    ...this.#writer.owners.differences(link),
    ...this.#queues.differences(),
    ...(link.state === 'ended' ? [] : [...this.#cuts.differences(), ...this.#behind])
  ]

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
    const isReachable = read.status === 'fulfilled'
    let delay: string | undefined
    try {
      delay = await this.#applyNewest(round, isReachable)
      if (delay !== undefined) {
        await round.source.pause(SECOND_LOOK * Math.min(this.intervalMs, OFFSETS_INTERVAL_MS))
        delay = await this.#applyNewest(round, false)
      }
      await this.#protectGroups(round, delay, isReachable)
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error
      failure = error
    }
    if (read.status === 'rejected') throw read.reason
    this.#failingSinceMs = failure && failingSinceMs
    const problems: Problem[] = []
    if (failure !== undefined && isReported(failure))
      problems.push(failure instanceof ProblemError ? failure.problem : sourceProblem(failure, round.link))
    if (delay === undefined) return problems
    const oldest = this.#waiting[0]!
    if (nowMs - Math.max(oldest.atMs, this.#writtenMs!) >= DELAY_REPORTED_MS) problems.push(delayProblem(delay))
    const held = nowMs - oldest.endsMs >= HELD_REPORTED_MS ? heldTopics(oldest, this.#survey!) : []
    const reason = this.#survey!.heldBy?.get(held[0] ?? '')
    if (reason !== undefined) problems.push(heldProblem(held, reason))
    return problems
  }

  async #finish(round: Round): Promise<Problem[]> {
    const startMs = this.#context.clock.monotonicMs()
    await retry(round.source, async () => {
      // The offsets of one reading may need the cut of a later one.
      const failure = await this.#read(round)
      if (failure !== undefined) throw failure
      const delay = await this.#applyNewest(round, true)
      if (delay !== undefined && this.#writtenMs! < startMs)
        throw new ProblemError(delayProblem(delay), { retriable: true })
    })
    // The readings that still wait lack the offsets of the other topics.
    this.#waiting = this.#waiting.map(this.#withoutOffsets)
    this.#behind = []
    return []
  }

  async #readOffsets(round: Round, isTopicWanted: (topic: string) => boolean): Promise<Offsets> {
    const { link, source, finalTopics } = round
    const atMs = this.#context.clock.monotonicMs()
    if (link.groups.length === 0) {
      // A round counts as contact with the source.
      await source.cluster.refresh()
      return { atMs, groups: new Map(), failures: [] }
    }
    const read = await readOffsets(source.cluster, {
      isGroupWanted: groupMatcher(link),
      isTopicWanted,
      requiresStable: finalTopics !== undefined
    })
    const { groups, failures } = await this.#queues.complete(round, read)
    await locally('list its groups', this.#writer.survey(link))
    await this.#writer.owners.compare(round, groups, read.failures.length === 0)
    return { atMs, groups, failures }
  }

  /**
   * Reads the source's offsets and ends, and queues the result unless nothing has changed. If some groups could not be
   * read, returns the first error.
   */
  async #read(round: Round): Promise<KafkaError | undefined> {
    const { link, source, finalTopics } = round
    const { clock, image } = this.#context
    const mirrors = mirrorTopics(image, link.name)
    const isSelected = topicMatcher(link)
    // A mirror may be created while the source responds. Without its offsets, the reading would count as applied.
    const isMirror = (topic: string): boolean => {
      const id = image.topicByName(topic)?.id
      const mirror = id && image.mirrors.get(id)
      return isReadOnly(mirror) && mirror.link === link.name
    }
    const isTopicWanted = (topic: string): boolean =>
      finalTopics?.has(topic) ?? (isMirror(topic) || (this.#isAwaited(topic) && isSelected(topic)))
    const select: SelectTopics = (all) => [
      ...all.filter(({ name }) => mirrors.has(name!)),
      ...selectTopics(link, all).filter(({ name }) => !mirrors.has(name))
    ]
    const recent = finalTopics === undefined ? this.#recent : undefined
    this.#recent = undefined
    const isRecent =
      recent !== undefined && clock.monotonicMs() - recent.atMs < OFFSETS_INTERVAL_MS - CUT_INTERVAL.minMs / 2
    const { atMs, failures, ...offsets } = isRecent ? recent : await this.#readOffsets(round, isTopicWanted)
    const groups = new Map(offsets.groups)
    if (finalTopics === undefined) this.#latest = groups
    const isComplete = failures.length === 0 && finalTopics === undefined && link.groups.length > 0
    const isDue = [...groups.values()].some((group) => this.#writer.dueOf(group).length > 0)
    this.#writtenMs ??= atMs - 1
    if (!isDue) this.#writtenMs = atMs
    if (!isDue && failures.length === 0) {
      // This cluster already has the newest offsets, so applying older ones would only rewind them.
      this.#waiting = this.#waiting.map(this.#withoutOffsets)
      if (isComplete) this.#appliedMs = atMs
    }
    const isAnyTopic = (test: typeof isPastCut) =>
      [...this.#survey!.cuts.keys()].some((topic) => test(topic, this.#survey!))
    if (this.#survey === undefined || !isAnyTopic(isPastCut)) await this.#look(link)
    if (isDue || isAnyTopic(isPastCut)) {
      const endsMs = clock.monotonicMs()
      const isCut = isAnyTopic((topic, survey) => !isAtRest(topic, survey))
      const { groups: newer, isSettled, ...ends } = await this.#reader.read(source, select, isCut)
      const isGroupWanted = groupMatcher(link)
      for (const found of newer) {
        const wanted = found.offsets.filter(({ topic }) => isTopicWanted(topic))
        if (isGroupWanted(found.group) && wanted.length > 0) groups.set(found.group, { ...found, offsets: wanted })
      }
      const reading = { ...ends, atMs, endsMs, groups }
      if (!isComplete) this.#incomplete.add(reading)
      if (!isSettled && isDue) return this.#queueUnsettled(reading)
      this.#waiting = withReading(this.#waiting, reading)
    } else if (failures.length === 0) this.#waiting = []
    if (finalTopics === undefined) this.#recent = { atMs, groups, failures }
    return failures.find(({ retriable }) => !retriable) ?? failures[0]
  }

  /** The cut is still good, but the offsets may rely on a commit that it lacks. */
  #queueUnsettled(reading: Reading): KafkaError {
    this.#waiting = withReading(this.#waiting, this.#withoutOffsets(reading))
    return new ProblemError(delayProblem('the source has not finished committing a transaction'), { retriable: true })
  }

  readonly #withoutOffsets = (reading: Reading): Reading => {
    const bare = { ...reading, groups: new Map() }
    this.#incomplete.add(bare)
    return bare
  }

  async #look({ name }: Link): Promise<Survey> {
    return (this.#survey = await locally('ask the leaders of its mirrors', this.#cuts.survey(name, this.#isAwaited)))
  }

  /**
   * Stores the newest cuts whose records have arrived, and applies the newest offsets that a failover would not
   * contradict. If a newer reading is still waiting, returns the reason for the delay.
   */
  async #applyNewest({ link, source }: Round, mayAskSource: boolean): Promise<string | undefined> {
    if (this.#waiting.length === 0) return undefined
    const planned = await this.#cuts.advance(this.#waiting, await this.#look(link), mayAskSource && source.cluster)
    const index = this.#waiting.findLastIndex((reading) => whatDelays(reading, planned) === undefined)
    const reading = this.#waiting[index]
    const progress = (this.#survey = await locally('store a cut', this.#cuts.store(planned, reading)))
    if (reading !== undefined) {
      const groups = Array.from(reading.groups.values(), (found) => ({
        ...found,
        offsets: applicableOffsets(reading, found, progress)
      }))
      // Discard the older readings, so that a failed write is retried only with this reading or a newer one.
      this.#waiting = this.#waiting.slice(index)
      await locally('store the offsets of groups', this.#writer.write(groups, source.stopping))
      this.#waiting = this.#waiting.slice(1)
      if (reading.groups.size > 0) this.#writtenMs = Math.max(this.#writtenMs!, reading.atMs)
      if (!this.#incomplete.has(reading)) this.#appliedMs = Math.max(this.#appliedMs ?? -Infinity, reading.atMs)
    }
    return this.#waiting[0] && whatDelays(this.#waiting[0], progress)
  }

  /** While offsets are delayed, keeps every group at a position from which it skips nothing. */
  async #protectGroups({ source }: Round, delay: string | undefined, isReachable: boolean): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs()
    const waitedMs = nowMs - (this.#writtenMs ?? nowMs)
    // Once the source is gone, there may be no further round before a failover.
    if (waitedMs < START_POSITIONS_MS && isReachable) return void (this.#behind = [])
    if (isReachable && nowMs - this.#protectedMs < OFFSETS_INTERVAL_MS / 2) return
    this.#protectedMs = nowMs
    const due = [...this.#latest.values()].filter((found) => this.#writer.dueOf(found).length > 0)
    if (due.length === 0 || this.#survey === undefined) return void (this.#behind = [])
    const names = new Set(due.map(({ group }) => group))
    const query = {
      isGroupWanted: (group: string) => names.has(group),
      isTopicWanted: () => true,
      requiresStable: false
    }
    const local = await locally('read the offsets of its groups', readOffsets(this.#context.local.cluster, query))
    // A group that could not be read may have an offset, which would be rewound.
    const known = due.filter(({ group }) => local.failures.length === 0 || local.groups.has(group))
    const { starts, atStart, behind } = shortfallOf(known, local.groups, this.#survey)
    const named = waitedMs >= DELAY_REPORTED_MS ? behind : atStart
    this.#behind =
      named.length === 0 ? [] : [repeatedWork(named, delay ?? 'the source has not given a complete reading')]
    await locally('store the offsets of groups', this.#writer.write(starts, source.stopping))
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

const heldProblem = (topics: readonly string[], reason: string): Problem => ({
  code: 'cut-delayed',
  message: `A failover would remove the newest records of ${someOf(topics)} to keep transactions whole, because ${reason}.`,
  nextStep:
    'Topics that share transactions are only as safe as the one that is furthest behind. Resume it, or wait until it has caught up.'
})
