import type { TopicId } from '@gregor/base'
import { currentTermOf, inheritedHistoryOf, type TopicHistory, withOwnTerms } from '@gregor/metadata'
import type { Stamp } from './core/object-keys.ts'
import type { TierPorts } from './ports.ts'
import { noteHistory } from './topics/history-notes.ts'

/** Manages the topic histories that are in this broker's metadata, as well as their copies in the bucket. */
export class Histories {
  readonly #ports: Pick<TierPorts, 'bucket' | 'image'>
  /** All partitions of a topic share a single write of the topic's history. */
  readonly #noted = new Map<TopicId, Promise<void>>()

  constructor(ports: Pick<TierPorts, 'bucket' | 'image'>) {
    this.#ports = ports
  }

  /** Returns the stamp for new uploads. The uploading broker must already be the partition's leader. */
  stamp(): Stamp | undefined {
    const { image } = this.#ports
    const term = currentTermOf(image)
    return term === undefined ? undefined : { term, index: image.appliedIndex }
  }

  of(topicId: TopicId): TopicHistory {
    const { image } = this.#ports
    return withOwnTerms(image, inheritedHistoryOf(image, topicId))
  }

  /** Resolves once the topic's history in the bucket includes the current term. */
  note(topicId: TopicId): Promise<void> {
    const term = currentTermOf(this.#ports.image)
    if (term === undefined) return Promise.resolve()
    const noted =
      this.#noted.get(topicId) ??
      noteHistory(this.#ports.bucket, topicId, { term, history: this.of(topicId) }).catch((error: unknown) => {
        this.#noted.delete(topicId)
        throw error
      })
    this.#noted.set(topicId, noted)
    return noted
  }

  /** Call this when configs change, because a new term may have started or a topic's objects may have been deleted. */
  invalidate(): void {
    this.#noted.clear()
  }
}
