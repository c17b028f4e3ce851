import { entryOf, type TopicId } from '@gregor/base'
import {
  byLeader,
  byTopic,
  checked,
  type Cluster,
  KafkaError,
  leadersIn,
  partitionText,
  unlessFailed
} from '@gregor/client'
import { CUTS_LEVEL, epochSumOf, finalizedLevel, gregorVersion, isNewCut, storedCutOf } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeProducersApi } from '@gregor/protocol/messages/describe-producers'
import type { LinkContext } from '../../parts.ts'
import { raiseLevel } from '../raise-level.ts'
import { mirrorTopics, type Problem, someOf } from '../task.ts'
import { newestCut, tiedTopics, topicsInCuts, whatHoldsCut } from './cut-plan.ts'
import { type Progress, type Reading, stateOf, type TopicCut } from './readings.ts'

/** If some mirror is this far behind, the topics that share no transactions with it stop waiting for it. */
const LAGGING_MS = 600
const RAISE_INTERVAL_MS = 5000

export interface Survey extends Progress {
  readonly link: string
  /** The `epochSumOf` each mirror from before its leaders were asked. */
  readonly epochSums: ReadonlyMap<string, number>
  readonly tookMs: number
}

/** Chooses and stores the cuts to which a failover truncates the mirrors that have transactions. */
export class CutKeeper {
  readonly #context: LinkContext
  /** The `endsMs` of the reading that each stored cut came from, if this broker stored it. */
  readonly #storedMs = new Map<TopicId, number>()
  /**
   * Which topics share producers, as far as the readings up to `endsMs` are concerned. The producers are kept for as long
   * as a mirror lags, because the source forgets one that has been idle for a day.
   */
  #ties:
    | { readonly producers: Map<string, Set<number>>; readonly sets: string[][]; readonly endsMs: number }
    | undefined
  #unprotected: readonly string[] = []
  #raiseAtMs = -Infinity

  constructor(context: LinkContext) {
    this.#context = context
  }

  async survey(link: string, isAwaited: Progress['isAwaited']): Promise<Survey> {
    const { image, clock } = this.#context
    const startMs = clock.monotonicMs()
    const epochSums = new Map(Array.from(mirrorTopics(image, link), ([name, { topic }]) => [name, epochSumOf(topic)]))
    const reports = await this.#context.partitionReports(link)
    const atMs = clock.monotonicMs()
    const transactional = new Set(
      reports.flatMap((report) => (report.hasTransactions || report.openTransactions.length > 0 ? report.topic : []))
    )
    const storesCuts = transactional.size === 0 || (await this.#raiseLevel())
    this.#unprotected = storesCuts ? [] : [...transactional].sort()
    const mirrors = mirrorTopics(image, link)
    const cuts = new Map<string, TopicCut | undefined>()
    for (const [name, { topic, mirror }] of storesCuts ? mirrors : []) {
      if (mirror.state === 'stopped') continue
      const stored = storedCutOf(image, link, topic.id)
      if (stored !== undefined) cuts.set(name, { ...stored, endsMs: this.#storedMs.get(topic.id) ?? -Infinity })
      else if (transactional.has(name)) cuts.set(name, undefined)
    }
    const byName = new Map(reports.map((report) => [partitionText(report), report]))
    return { link, atMs, tookMs: atMs - startMs, mirrors, reports: byName, cuts, storesCuts, isAwaited, epochSums }
  }

  /** Returns the progress as it will be once the newest cuts that the mirrors have reached are stored. */
  async advance(waiting: readonly Reading[], survey: Survey, source: Cluster | false): Promise<Survey> {
    if (survey.cuts.size === 0) return survey
    const cuts = new Map(survey.cuts)
    const heldBy = new Map<string, string | undefined>()
    const newest = waiting.findLast(({ kind }) => kind !== 'plain')
    const advance = (readings: readonly Reading[], topics: readonly string[]): Reading | undefined => {
      const reading = newestCut(readings, topics, survey)
      const reason = newest && whatHoldsCut(newest, topics, survey)
      for (const name of topics.filter((topic) => cuts.has(topic))) {
        heldBy.set(name, reason)
        const state = reading && stateOf(reading.topics, survey.mirrors.get(name)!)
        if (state === undefined || reading!.endsMs < (cuts.get(name)?.endsMs ?? -Infinity)) continue
        cuts.set(name, { ends: state.ends, isExact: reading!.kind === 'exact', endsMs: reading!.endsMs })
      }
      return reading
    }
    const all = topicsInCuts(waiting, survey)
    const reachedMs = advance(waiting, all)?.endsMs ?? -Infinity
    const laggingMs = survey.atMs - LAGGING_MS
    const isLagging = waiting.some(({ kind, endsMs }) => kind !== 'plain' && endsMs > reachedMs && endsMs < laggingMs)
    if (reachedMs >= laggingMs) this.#ties = undefined
    else if (newest !== undefined && source !== false && (isLagging || this.#ties !== undefined)) {
      // A mirror that lags may not have seen the producers that tie it to other topics, so only the source can tell.
      const asked = all.filter((topic) => cuts.has(topic) || whatHoldsCut(newest, [topic], survey) !== undefined)
      const producers = await unlessFailed(addProducers(source, asked, this.#ties?.producers ?? new Map()))
      if (producers !== undefined) this.#ties = { producers, sets: tiedTopics(asked, producers), endsMs: newest.endsMs }
    }
    const { sets = [], endsMs: knownMs = 0 } = this.#ties ?? {}
    const known = waiting.filter(({ endsMs }) => endsMs <= knownMs)
    for (const topics of sets) advance(known, topics)
    return { ...survey, cuts, heldBy }
  }

  /** `applied` is the reading whose offsets are about to be written. Returns the progress with the stored cuts. */
  async store(survey: Survey, applied: Reading | undefined): Promise<Survey> {
    const { image, clock, nodeId: manager } = this.#context
    const { link } = survey
    const planned = [...survey.cuts].flatMap(([name, cut]) => {
      if (cut === undefined || cut.endsMs === -Infinity) return []
      const found = survey.mirrors.get(name)!
      const { ends, isExact, endsMs } = cut
      const stored = storedCutOf(image, link, found.topic.id)
      const relied =
        (applied && stateOf(applied.topics, found))?.ends ?? (stored?.isExact ? stored.ends : stored?.floors)
      const floors = isExact ? undefined : relied && ends.map((end, index) => Math.min(end, relied[index] ?? 0))
      const atMs = Math.floor(clock.wallMs() - (clock.monotonicMs() - endsMs))
      const epochSum = survey.epochSums.get(name) ?? -1
      return { name, endsMs, cut: { topicId: found.topic.id, atMs, ends, isExact, floors, epochSum } }
    })
    const changed = planned.flatMap(({ cut }) => (isNewCut(image, link, cut) ? cut : []))
    if (changed.length > 0) await this.#context.change({ kind: 'store-cuts', link, manager, cuts: changed })
    const cuts = new Map(survey.cuts)
    for (const { name, cut, endsMs } of planned) {
      this.#storedMs.set(cut.topicId, endsMs)
      cuts.set(name, { ...cut, endsMs })
    }
    return { ...survey, cuts }
  }

  differences(): Problem[] {
    if (this.#unprotected.length === 0) return []
    return [
      {
        code: 'no-cut',
        message: `The link cannot store a consistent cut of ${someOf(this.#unprotected)}, so a failover may tear a transaction.`,
        nextStep: `Upgrade every broker and controller of this cluster. The link then raises ${gregorVersion.name} to ${CUTS_LEVEL}.`
      }
    ]
  }

  /** After a refusal, the controller is not asked again in every round. */
  async #raiseLevel(): Promise<boolean> {
    const { image, clock } = this.#context
    if (clock.monotonicMs() < this.#raiseAtMs) return finalizedLevel(image, gregorVersion) >= CUTS_LEVEL
    const isRaised = await raiseLevel(this.#context, CUTS_LEVEL)
    if (!isRaised) this.#raiseAtMs = clock.monotonicMs() + RAISE_INTERVAL_MS
    return isRaised
  }
}

/** Adds the transactional producers of the source's topics. Rejects unless every partition has answered. */
async function addProducers(source: Cluster, topics: readonly string[], producers: Map<string, Set<number>>) {
  const metadata = await source.metadata(topics)
  const places = metadata.topics.flatMap(({ name, errorCode, partitions }) => {
    if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) checked(errorCode, `topic ${name}`)
    return partitions.map(({ partitionIndex: partition }) => ({ topic: name!, partition }))
  })
  const leaders = leadersIn(metadata)
  if (places.length > leaders.size) throw new KafkaError('a partition of the source has no leader')
  const asking = Array.from(byLeader(places, leaders), async ([id, led]) => {
    const wanted = byTopic(led).map(({ name, items }) => ({
      name,
      partitionIndexes: items.map((one) => one.partition)
    }))
    const response = await (await source.broker(id)).request(DescribeProducersApi, { topics: wanted })
    for (const { name, partitions } of response.topics) {
      for (const { errorCode, activeProducers } of partitions) {
        checked(errorCode, `the producers of ${name}`)
        for (const { producerId, coordinatorEpoch, currentTxnStartOffset } of activeProducers)
          if (coordinatorEpoch >= 0 || currentTxnStartOffset >= 0)
            entryOf(producers, name, () => new Set()).add(producerId)
      }
    }
  })
  await Promise.all(asking)
  return producers
}
