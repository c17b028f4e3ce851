import { partitionText } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import {
  atSource,
  type CommandContext,
  problem,
  problemOf,
  RefusedError,
  refuseIfAny,
  requireLink,
  wait,
  withSource
} from '../commands/context.ts'
import { awaitDeletions, selectLive } from '../commands/deleted-topics.ts'
import { concerning, knownDifferences } from '../commands/differences.ts'
import { lagProblems, type Promotion, readEnds } from '../commands/drain.ts'
import { mergeProblems } from '../commands/merge-problems.ts'
import { failing, inState, isWholeLink, namedMirrors, namesOf, partitionsOf, readReports } from '../commands/mirrors.ts'
import { awaitNewTopics, idleProblems } from '../commands/promote.ts'
import { listSourceTopics } from '../commands/source-topics.ts'
import type { LinkCommand, LinkResults } from '../commands/types.ts'
import type { PartitionReport } from '../reports.ts'
import type { Source } from '../source.ts'
import { NOT_COMPARED } from '../state/known-differences.ts'
import { schemasTopic } from '../state/select-topics.ts'
import type { Problem } from '../state/task.ts'
import { RecordCheck } from './record-check.ts'

type Command = LinkCommand<'verify'>

/** How long new topics, new records and the ends of transactions may take to arrive before they count as late. */
const ARRIVAL_MS = 10_000

/** One run of `link verify`. It writes nothing except which records differ. */
export class Verification {
  readonly #context: CommandContext
  readonly #command: Command
  readonly #proceed: () => Promise<void>
  readonly #link: Link
  readonly #topics: readonly string[]
  #partitions = 0
  #records: RecordCheck | undefined
  #compared: string[] = []
  #obstacles: Problem[] = []
  #differences: Problem[] = []
  #unchecked: Problem[] = []

  constructor(context: CommandContext, command: Command, proceed: () => Promise<void>) {
    this.#context = context
    this.#command = command
    this.#proceed = proceed
    this.#link = requireLink(context, command.name)
    const mirrors = selectLive(context, command.name, command)
    this.#topics = namesOf(mirrors)
    this.#partitions = partitionsOf(context, mirrors).length
    if (this.#topics.length > 0 || (this.#link.state !== 'ended' && isWholeLink(command))) return
    const nextStep = `\`gregor link status ${command.name}\` shows their states. Verify in the cluster that has the mirrors.`
    refuseIfAny([problem('no-mirrors', 'none of these topics is a read-only mirror', nextStep)])
  }

  /** Until the run has finished, the result shows only the progress. */
  result(continuation: string | null): LinkResults['verify'] {
    const isDone = continuation === null
    const [obstacles, differences, unchecked] = [this.#obstacles, this.#differences, this.#unchecked].map((found) =>
      isDone ? mergeProblems(found) : []
    )
    return {
      link: this.#link.name,
      continuation,
      ready: isDone && obstacles!.length + differences!.length + unchecked!.length === 0,
      topics: this.#topics,
      partitions: this.#partitions,
      finishedPartitions: this.#records?.finishedPartitions ?? 0,
      sourceBytes: this.#records?.sourceBytes ?? 0,
      compared: this.#compared,
      leftOut: leftOutOf(this.#link),
      obstacles: obstacles!,
      differences: differences!,
      records: isDone ? (this.#records?.found ?? []) : [],
      unchecked: unchecked!
    }
  }

  async run(): Promise<void> {
    const context = this.#context
    try {
      await withSource(context, this.#link, (source) => this.#compare(source))
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      this.#obstacles.push(...error.problems)
      const nextStep = 'The differences are those that the link saw last. Verify again when the source can be read.'
      this.#unchecked.push(problem(NOT_COMPARED, 'the comparison with the source could not be completed', nextStep))
    }
    const link = requireLink(context, this.#link.name)
    const mirrors = selectLive(context, link.name, this.#command)
    const { problems } = context.state.report(link.name)
    // What was left at the source by topics that have changed sides is no obstacle for the others.
    const moved = new Set(namesOf(inState(namedMirrors(context, link.name), 'promoted', 'failed-over')))
    const unsolved = concerning(context, this.#command, problems).filter(({ topic = '' }) => !moved.has(topic))
    const known = concerning(context, this.#command, knownDifferences(context, link.name))
    const codes = new Set([...this.#obstacles, ...this.#unchecked, ...known].map(({ code }) => code))
    this.#obstacles.push(...idleProblems(link, mirrors), ...unsolved.filter(({ code }) => !codes.has(code)))
    const clashes = new Set(known.filter(({ code }) => code === 'topic-exists').map(({ topic }) => topic))
    const isNew = ({ code, topic }: Problem): boolean => code !== 'topic-exists' || !clashes.has(topic)
    const own = [...(this.#records?.differences ?? []), ...this.#differences]
    this.#differences = [...known.filter(({ code }) => code !== NOT_COMPARED), ...own.filter(isNew)]
  }

  async #compare(source: Source): Promise<void> {
    const [context, link, command] = [this.#context, this.#link, this.#command]
    const deadlineMs = context.clock.monotonicMs() + (link.state === 'running' ? ARRIVAL_MS : 0)
    await awaitDeletions(context, source, { link, selection: command, deadlineMs })
    if (isWholeLink(command))
      await this.#noting(async () =>
        this.#differences.push(...(await awaitNewTopics(context, source, link, deadlineMs)))
      )
    const promotion = { context, source, link, mirrors: await this.#withOriginals(source) }
    this.#partitions = partitionsOf(context, promotion.mirrors).length
    await this.#noting(() => this.#awaitEnds(promotion, deadlineMs))
    const bytesPerSecond = command.bytesPerSecond ?? link.bytesPerSecond
    const records = (this.#records = new RecordCheck(promotion, { bytesPerSecond, proceed: this.#proceed }))
    await records.run(await readReports(context, link.name))
    // The rest comes last, because the records may have taken hours.
    const state = await context.state.compare(link.name, source, new Set(namesOf(promotion.mirrors)))
    this.#differences.push(...concerning(context, command, state.differences))
    this.#unchecked.push(...records.unchecked, ...state.unchecked)
    const hasSchemas = link.schemas === 'topic' && (isWholeLink(command) || this.#topics.includes(schemasTopic))
    const inRecords = records.unchecked.length > 0 ? [] : ['records', ...(hasSchemas ? ['schemas'] : [])]
    this.#compared = [...inRecords, ...state.compared]
  }

  /** Returns the mirrors whose topics the source still has. */
  async #withOriginals(source: Source): Promise<Promotion['mirrors']> {
    const listed = await atSource(this.#link, listSourceTopics(source))
    const ids = new Map(listed.map(({ topic, topicId }) => [topic, topicId]))
    const all = selectLive(this.#context, this.#link.name, this.#command)
    const kept = new Set(
      all.filter((one) => (one.hasSourceId ? ids.get(one.topic) === one.topicId : ids.has(one.topic)))
    )
    const lost = namesOf(all.filter((mirror) => !kept.has(mirror)))
    const message = 'these topics were not compared, because the source has deleted or re-created them, or hides them'
    const nextStep = `\`gregor link status ${this.#link.name}\` shows what to do.`
    this.#unchecked.push(...problemOf(lost, 'records-unchecked', message, nextStep))
    return [...kept]
  }

  /** Waits for what the source has now. Later writes are no obstacle, because a promotion begins by stopping them. */
  async #awaitEnds(promotion: Promotion, deadlineMs: number): Promise<void> {
    const { context, link } = promotion
    const mirrors = link.state === 'running' ? promotion.mirrors.filter(({ state }) => state === 'copying') : []
    if (mirrors.length === 0) return
    const ends = await readEnds({ ...promotion, mirrors })
    const reaches = (field: 'committedOffset' | 'stableOffset') => (report: PartitionReport) =>
      report.isVerified && report[field] >= ends.get(partitionText(report))!.offset
    for (; ; await wait(context, 100)) {
      const reports = await readReports(context, link.name)
      const late = failing([...ends.values()], reports, reaches('stableOffset'))
      if (late.length === 0) return
      if (context.clock.monotonicMs() < deadlineMs) continue
      const behind = new Set(failing([...ends.values()], reports, reaches('committedOffset')))
      const open = late.filter((name) => !behind.has(name))
      const nextStep = 'Let the producers commit or abort, or wait until their transactions time out.'
      return refuseIfAny([
        ...lagProblems(promotion, [...behind], reports),
        ...problemOf(open, 'open-transaction', 'a transaction stays open in these partitions', nextStep)
      ])
    }
  }

  /** Notes what a step of a promotion would be refused for, and goes on. */
  async #noting(step: () => Promise<unknown>): Promise<void> {
    try {
      await step()
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      this.#obstacles.push(...error.problems)
    }
  }
}

const leftOutOf = ({ groups, copiesAcls, schemas }: Link): string[] => [
  ...(groups.length === 0 ? ['offsets'] : []),
  ...(copiesAcls ? [] : ['acls']),
  ...(schemas === 'none' ? ['schemas'] : [])
]
