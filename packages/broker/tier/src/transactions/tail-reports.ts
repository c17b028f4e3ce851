import { TopicId } from '@gregor/base'
import type { Bucket } from '../bucket.ts'
import { DamagedObjectError } from '../core/footer.ts'
import { Horizon, latestTails, placeOf, type TailNote } from '../core/tails.ts'
import { latestHistory } from '../topics/history-notes.ts'
import type { TopicNote } from '../topics/notes.ts'
import type { TopicPorts } from '../topics/ports.ts'
import { type PartitionSurvey, surveyTopic } from '../topics/survey-topic.ts'
import { readTailNotes } from './tail-notes.ts'

/** The leaders of a new topic report on it within this time. */
const FIRST_REPORT_MS = 120_000

/** Reads what the leaders have reported about their tails. One instance serves all topics of a restore. */
export class TailReports {
  readonly #bucket: Bucket
  /** The topics that existed when the cluster was lost. */
  readonly #liveTopics: ReadonlyMap<TopicId, TopicNote>
  #notes: Promise<Map<string, TailNote[]>> | undefined
  #surveys: Promise<PartitionSurvey[]> | undefined

  constructor(bucket: Bucket, liveTopics: ReadonlyMap<TopicId, TopicNote> = new Map()) {
    this.#bucket = bucket
    this.#liveTopics = liveTopics
  }

  /**
   * Uses the notes of the cluster that led the topic last. The result does not depend on which topics have been restored
   * already, so topics that are restored one by one agree with each other.
   */
  async horizonOf(topicId: TopicId, { clusterId, topics }: TopicPorts['controller']['image']) {
    const epochIn = (notes: readonly TailNote[]): number =>
      notes
        .flatMap(({ tails }) => tails)
        .reduce((most, one) => (one.topicId === topicId ? Math.max(most, one.leaderEpoch) : most), -1)
    this.#notes ??= readTailNotes(this.#bucket)
    const [author, notes = []] =
      [...(await this.#notes)]
        .filter(([, own]) => epochIn(own) >= 0)
        .sort((left, right) => epochIn(right[1]) - epochIn(left[1]))[0] ?? []
    const horizon = new Horizon()
    const tails = latestTails(notes)
    // If the cluster still runs, its other topics have lost nothing.
    const isLost = author !== clusterId
    const wasLive = (id: TopicId): boolean => this.#liveTopics.has(id) || topics.has(id)
    for (const tail of tails.values())
      if (tail.topicId === topicId || (isLost && wasLive(TopicId(tail.topicId)))) horizon.addTail(tail)
    // A topic that was created just before the loss may have parts of any transaction since then.
    const reportedMs = [...tails.values()].reduce((latest, { atMs }) => Math.max(latest, atMs), 0)
    for (const [id, { partitions, writtenMs }] of isLost && reportedMs > 0 ? this.#liveTopics : []) {
      const isReported = Array.from({ length: partitions }, (_, partition) =>
        placeOf({ topicId: id, partition })
      ).every((place) => tails.has(place))
      if (!isReported && writtenMs > reportedMs - FIRST_REPORT_MS) horizon.limit(writtenMs)
    }
    const untiered = isLost ? notes.flatMap((note) => note.untiered) : []
    for (const [producerId, sinceMs] of untiered) horizon.add(producerId, sinceMs)
    return { horizon, untiered, isReported: (partition: number) => tails.has(placeOf({ topicId, partition })) }
  }

  /** Returns the partitions of all topics that existed when the cluster was lost. Damaged topics are skipped. */
  livePartitions(): Promise<PartitionSurvey[]> {
    const survey = async (): Promise<PartitionSurvey[]> => {
      const surveys: PartitionSurvey[][] = []
      for (const topicId of this.#liveTopics.keys()) {
        try {
          const history = await latestHistory(this.#bucket, topicId)
          surveys.push(await surveyTopic(this.#bucket, topicId, { partitions: 0, history }))
        } catch (error) {
          if (!(error instanceof DamagedObjectError)) throw error
        }
      }
      return surveys.flat()
    }
    return (this.#surveys ??= survey())
  }
}
