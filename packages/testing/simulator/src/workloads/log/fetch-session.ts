import { groupBy } from '@gregor/base'
import type { FetchPartitionInput, FetchTopicInput, ForgottenTopicInput } from '@gregor/protocol/messages/fetch'
import type { ClusterView } from '../client/cluster-view.ts'
import type { ReadPosition } from './read-position.ts'

export interface SessionFields {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly topics: readonly FetchTopicInput[]
  readonly forgottenTopicsData: readonly ForgottenTopicInput[]
}

const MAX_BYTES = 64 * 1024

/**
 * The client side of an incremental fetch session (KIP-227) with one broker. A request includes a partition only if the
 * partition's fetch parameters have changed or it is being removed from the session.
 */
export class ClientFetchSession {
  readonly #view: ClusterView
  readonly #incremental: boolean
  #id = 0
  #epoch = 0
  #reported = new Map<ReadPosition, FetchPartitionInput>()

  constructor(view: ClusterView, incremental: boolean) {
    this.#view = view
    this.#incremental = incremental
  }

  reset(): void {
    this.#id = 0
    this.#epoch = 0
    this.#reported = new Map()
  }

  request(wanted: readonly ReadPosition[]): SessionFields {
    const requests = new Map(wanted.map((position) => [position, fetchParamsOf(position)]))
    if (this.#id === 0) {
      this.#reported = requests
      const sessionEpoch = this.#incremental ? 0 : -1
      return { sessionId: 0, sessionEpoch, topics: this.#byTopic([...requests]), forgottenTopicsData: [] }
    }
    const changed = [...requests].filter(
      ([position, requested]) => !sameFetchParams(this.#reported.get(position), requested)
    )
    const forgotten = [...this.#reported].filter(([position]) => !requests.has(position))
    this.#reported = requests
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: this.#byTopic(changed),
      forgottenTopicsData: this.#byTopic(forgotten).map(({ topic, topicId, partitions }) => ({
        topic,
        topicId,
        partitions: partitions.map(({ partition }) => partition)
      }))
    }
  }

  answered(sessionId: number): void {
    if (sessionId === 0) return this.reset()
    this.#epoch = this.#id === sessionId ? this.#epoch + 1 : 1
    this.#id = sessionId
  }

  #byTopic(requests: readonly (readonly [ReadPosition, FetchPartitionInput])[]): FetchTopicInput[] {
    return [...groupBy(requests, ([{ history }]) => history.topic)].map(([topic, all]) => ({
      topic,
      topicId: this.#view.topicId(topic),
      partitions: all.map(([, params]) => params)
    }))
  }
}

function fetchParamsOf({ history, offset, lastEpoch, leaderEpoch }: ReadPosition): FetchPartitionInput {
  return {
    partition: history.index,
    fetchOffset: offset,
    currentLeaderEpoch: leaderEpoch,
    lastFetchedEpoch: lastEpoch,
    partitionMaxBytes: MAX_BYTES
  }
}

function sameFetchParams(reported: FetchPartitionInput | undefined, requested: FetchPartitionInput): boolean {
  return (
    reported?.fetchOffset === requested.fetchOffset &&
    reported.currentLeaderEpoch === requested.currentLeaderEpoch &&
    reported.lastFetchedEpoch === requested.lastFetchedEpoch
  )
}
