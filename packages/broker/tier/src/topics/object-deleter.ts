import { Semaphore, type TopicId } from '@gregor/base'
import { brokerValues } from '@gregor/config'
import type { Leftover } from '@gregor/metadata'
import { topicNotesPrefix, topicPrefix } from '../core/object-keys.ts'
import { LATE_UPLOAD_MS } from '../core/tier-rules.ts'
import { noteKey } from './notes.ts'
import type { TopicPorts } from './ports.ts'

const DELETIONS_MAX = 8

/**
 * Deletes the objects of topics that were deleted or are no longer tiered. After a failover, the new controller resumes
 * the deletion based on the metadata.
 */
export class ObjectDeleter {
  readonly #ports: TopicPorts
  readonly #deletions = new Semaphore(DELETIONS_MAX)
  /** For each topic, the monotonic time at which its listings started coming back empty. */
  readonly #emptySinceMs = new Map<TopicId, number>()

  constructor(ports: TopicPorts) {
    this.#ports = ports
  }

  due(): Map<TopicId, Leftover> {
    const { controller, nodeId, config, clock } = this.#ports
    const keptMs = brokerValues(controller.image, nodeId, config)['gregor.tier.undelete.ms']
    const due = new Map(controller.image.leftovers.entries())
    for (const [topicId, leftover] of due) {
      if (leftover.state === 'kept' && keptMs > 0 && clock.wallMs() < leftover.deletedMs + keptMs) due.delete(topicId)
    }
    for (const topicId of this.#emptySinceMs.keys()) {
      if (due.get(topicId)?.state !== 'swept') this.#emptySinceMs.delete(topicId)
    }
    return due
  }

  /** Deletes one page of objects. Returns whether there is more to delete right away. */
  async step(topicId: TopicId, { state }: Leftover): Promise<boolean> {
    const { prefix, controller } = this.#ports
    const lists = [topicNotesPrefix(topicId), topicPrefix(topicId)].map((directory) => prefix.bucket.list(directory))
    const keys = (await Promise.all(lists)).flatMap(({ objects }) => objects.map(({ key }) => key))
    if (keys.length === 0 && state !== 'kept') return this.#foundEmpty(topicId, state).then(() => false)
    this.#emptySinceMs.delete(topicId)
    // Confirm with the controller after listing the objects. This node may no longer be the active controller, and the
    // topic may have been restored with new objects.
    if ((await controller.client.changeTier({ kind: 'empty', topicId })) !== undefined) return false
    // Delete the topic's manifest first, so that the topic cannot be restored once some of its objects are gone.
    if (keys.includes(noteKey(topicId))) await prefix.bucket.delete(noteKey(topicId))
    await this.#deleteAll(keys.filter((key) => key !== noteKey(topicId)))
    return true
  }

  /** Stops at the first failure. */
  async #deleteAll(keys: readonly string[]): Promise<void> {
    const failed = new AbortController()
    const remove = async (key: string): Promise<void> => {
      if (!failed.signal.aborted) await this.#ports.prefix.bucket.delete(key).catch((error) => failed.abort(error))
    }
    await Promise.all(keys.map((key) => this.#deletions.run(() => remove(key))))
    failed.signal.throwIfAborted()
  }

  async #foundEmpty(topicId: TopicId, state: 'emptying' | 'swept'): Promise<void> {
    const { controller, clock, logger } = this.#ports
    const sinceMs = this.#emptySinceMs.get(topicId) ?? clock.monotonicMs()
    this.#emptySinceMs.set(topicId, sinceMs)
    if (state === 'emptying') {
      await controller.client.changeTier({ kind: 'swept', topicId })
      logger.info({ topicId }, "deleted a topic's objects from the bucket")
    } else if (clock.monotonicMs() - sinceMs > LATE_UPLOAD_MS) {
      await controller.client.changeTier({ kind: 'forget', topicId })
    }
  }
}
