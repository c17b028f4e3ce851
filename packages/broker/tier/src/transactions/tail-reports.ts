import { TopicId } from '@gregor/base'
import type { Bucket } from '@gregor/s3'
import type { Link } from '../core/chain.ts'
import { unlessDamaged } from '../core/footer.ts'
import { Horizon, latestTails, placeOf, skewOf, type TailNote, type UntieredWriter } from '../core/tails.ts'
import { Footers } from '../read/footers.ts'
import { latestHistory } from '../topics/history-notes.ts'
import type { TopicNote } from '../topics/notes.ts'
import type { TopicPorts } from '../topics/ports.ts'
import { surveyTopic } from '../topics/survey-topic.ts'
import { addUnreported, lowerToBoundaries } from './lower-horizon.ts'
import type { CommitSource } from './read-commits.ts'
import { readTailNotes } from './tail-notes.ts'

export interface UploadedTopic {
  readonly topicId: TopicId
  readonly name: string
  /** The objects of each partition. */
  readonly chains: readonly (readonly Link[])[]
}

/** Which transactions may be incomplete, and why. */
export interface Judgement {
  readonly horizon: Horizon
  readonly source: CommitSource
  /** Whether the other topics were lost too. */
  readonly isLost: boolean
  readonly untiered: readonly UntieredWriter[]
  /** Of the partitions without a report, the one that is known for the shortest time. */
  readonly unreported: { readonly partition: string; readonly endMs: number } | undefined
  readonly hasOldMarkers: boolean
}

const latestMs = (notes: readonly TailNote[]): number => notes.reduce((most, { atMs }) => Math.max(most, atMs), 0)

/** Judges transactions by what the leaders have reported and uploaded. One instance serves all topics of a restore. */
export class TailReports {
  readonly #bucket: Bucket
  /** The topics that existed when the cluster was lost. */
  readonly #liveTopics: ReadonlyMap<TopicId, TopicNote>
  #notes: Promise<Map<string, TailNote[]>> | undefined
  /** By the id of the cluster whose notes were used. */
  readonly #judgements = new Map<string | undefined, Judgement>()

  constructor(bucket: Bucket, liveTopics: ReadonlyMap<TopicId, TopicNote> = new Map()) {
    this.#bucket = bucket
    this.#liveTopics = liveTopics
  }

  /**
   * The result is the same for all topics of a lost cluster, and does not depend on which of them have been restored
   * already. Topics that are restored one by one therefore agree with each other.
   */
  async judge(ports: TopicPorts, topic: UploadedTopic): Promise<Judgement> {
    const { clusterId } = ports.controller.image
    const [author, notes = []] = (await this.#lastNotesOn(topic.topicId, clusterId)) ?? []
    // If the cluster still runs, its other topics have lost nothing.
    const isLost = author !== clusterId && this.#liveTopics.size > 0
    const isShared = isLost && this.#liveTopics.has(topic.topicId)
    const known = isShared ? this.#judgements.get(author) : undefined
    if (known !== undefined) return known
    const topics = [topic, ...(isLost ? await this.#othersThan(topic.topicId, ports) : [])]
    const judgement = await this.#judge(ports, { topics, notes, isLost })
    if (isShared) this.#judgements.set(author, judgement)
    return judgement
  }

  /** Returns the id and the notes of the cluster that had the topic last. */
  async #lastNotesOn(topicId: TopicId, clusterId: string | undefined): Promise<[string, TailNote[]] | undefined> {
    const epochIn = (notes: readonly TailNote[]): number =>
      notes
        .flatMap(({ tails }) => tails)
        .reduce((most, one) => (one.topicId === topicId ? Math.max(most, one.leaderEpoch) : most), -1)
    const { writtenMs = -1 } = this.#liveTopics.get(topicId) ?? {}
    const mayHave = (notes: readonly TailNote[]): boolean =>
      writtenMs >= latestMs(notes) || notes.some(({ partitions }) => topicId in partitions)
    this.#notes ??= readTailNotes(this.#bucket)
    return [...(await this.#notes)]
      .filter(([id, notes]) => epochIn(notes) >= 0 || (id !== clusterId && mayHave(notes)))
      .sort(([, left], [, right]) => epochIn(right) - epochIn(left) || latestMs(right) - latestMs(left))[0]
  }

  async #judge(
    { controller, config, clock }: TopicPorts,
    { topics, notes, isLost }: { topics: readonly UploadedTopic[]; notes: readonly TailNote[]; isLost: boolean }
  ): Promise<Judgement> {
    const reports = latestTails(notes)
    const wasLive = (id: TopicId): boolean => this.#liveTopics.has(id) || controller.image.topics.has(id)
    const tails = [...reports.values()].filter(
      ({ topicId }) => topicId === topics[0]!.topicId || (isLost && wasLive(TopicId(topicId)))
    )
    const skewMs = skewOf(notes, tails)
    const bucket = this.#bucket
    const expirationMs = config.values['producer.id.expiration.ms']
    const source = { bucket, footers: new Footers(bucket), expirationMs, nowMs: clock.wallMs(), skewMs }
    const horizon = new Horizon()
    for (const tail of tails) horizon.addTail(tail, skewMs)
    const untiered = isLost ? notes.flatMap((note) => note.untiered) : []
    for (const [producerId, sinceMs] of untiered) horizon.add(producerId, sinceMs - skewMs)
    let unreported: Judgement['unreported']
    for (const { topicId, name, chains } of topics) {
      for (const [partition, chain] of chains.entries()) {
        if (reports.has(placeOf({ topicId, partition }))) continue
        // A partition has no part of a transaction from before it existed.
        const without = notes.filter(({ partitions }) => (partitions[topicId] ?? 0) <= partition)
        const absentMs = this.#liveTopics.has(topicId) ? latestMs(without) - skewMs : 0
        const uploadedMs = await addUnreported(horizon, chain, source).catch(unlessDamaged)
        const endMs = Math.max(0, absentMs, uploadedMs ?? 0)
        horizon.limit(endMs)
        if (endMs < (unreported?.endMs ?? Infinity)) unreported = { partition: `${name}-${partition}`, endMs }
      }
    }
    const chains = topics.flatMap((topic) => topic.chains)
    const hasOldMarkers = await lowerToBoundaries(horizon, chains, source)
    return { horizon, source, isLost, untiered, unreported, hasOldMarkers }
  }

  /** Returns the other topics as they were when the cluster was lost. Damaged topics cannot be restored and are skipped. */
  async #othersThan(own: TopicId, { controller: { image } }: TopicPorts): Promise<UploadedTopic[]> {
    const topics: UploadedTopic[] = []
    for (const [topicId, { name, partitions }] of this.#liveTopics) {
      const restored = image.origins.get(topicId)?.partitions
      if (topicId === own || (image.topics.has(topicId) && restored === undefined)) continue
      try {
        const history = await latestHistory(this.#bucket, topicId)
        const surveys = await surveyTopic(this.#bucket, topicId, { partitions, history })
        const chains = surveys
          .slice(0, restored?.length)
          .map(({ chain }, at) =>
            chain.filter(({ fromOffset }) => fromOffset < (restored?.[at]!.endOffset ?? Infinity))
          )
        topics.push({ topicId, name, chains })
      } catch (error) {
        unlessDamaged(error)
      }
    }
    return topics
  }
}
