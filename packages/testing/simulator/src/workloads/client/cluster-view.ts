import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponse } from '@gregor/protocol/messages/metadata'

export interface Leadership {
  readonly leaderId: number
  readonly leaderEpoch: number
}

/** One client's view of the topics. As in real clients, metadata with an older leader epoch is ignored. */
export class ClusterView {
  readonly #topicIds = new Map<string, string>()
  readonly #names = new Map<string, string>()
  readonly #leaders = new Map<string, Leadership>()

  topicId(topic: string): string {
    return this.#topicIds.get(topic) ?? ZERO_TOPIC_ID
  }

  topicName({ topic, topicId }: { readonly topic: string; readonly topicId: string }): string {
    return topic !== '' ? topic : (this.#names.get(topicId) ?? '')
  }

  /** Returns the last known leader and epoch. The leader id is -1 if the partition had no leader. */
  leadership(topic: string, partition: number): Leadership | undefined {
    return this.#leaders.get(`${topic}-${partition}`)
  }

  learn({ topics }: MetadataResponse): void {
    for (const { name, topicId, errorCode, partitions } of topics) {
      if (name === null || errorCode !== ErrorCode.NONE) continue
      this.#topicIds.set(name, topicId)
      this.#names.set(topicId, name)
      for (const { partitionIndex, leaderId, leaderEpoch } of partitions) {
        this.hint(name, partitionIndex, { leaderId, leaderEpoch })
      }
    }
  }

  /** Stores the leader that was reported in an error response (KIP-951) or a metadata response. */
  hint(topic: string, partition: number, reported: Leadership): void {
    const known = this.leadership(topic, partition)
    if (known !== undefined && known.leaderEpoch > reported.leaderEpoch) return
    this.#leaders.set(`${topic}-${partition}`, reported)
  }
}
