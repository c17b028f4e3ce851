import type { TopicId } from '@gregor/base'
import { brokerConfigSources } from '@gregor/config'
import { isInternalTopic, isTieredTopic, manifestOf } from '@gregor/metadata'
import { listAll } from '@gregor/s3'
import { tailNotesPrefix } from '../transactions/tail-notes.ts'
import { noteKey, heartbeatKey, type TopicNote, writeJson } from './notes.ts'
import type { TopicPorts } from './ports.ts'

const OTHER_NAMES_MAX = 100

/** Stores information about the cluster in the bucket, for use by `gregor restore`. */
export class ManifestWriter {
  readonly #ports: TopicPorts
  /** The topic manifests that are known to be in the bucket. */
  readonly #written = new Map<TopicId, string>()
  /** Initially undefined, because a previous controller may have written a heartbeat. */
  #hasWrittenHeartbeat: boolean | undefined

  constructor(ports: TopicPorts) {
    this.#ports = ports
  }

  async writeNotes(): Promise<void> {
    const { prefix, controller, clock } = this.#ports
    const wanted = this.#wanted()
    for (const topicId of this.#written.keys()) if (!wanted.has(topicId)) this.#written.delete(topicId)
    for (const [topicId, note] of wanted) {
      const text = JSON.stringify(note)
      if (this.#written.get(topicId) === text || !controller.isActive) continue
      this.#written.delete(topicId)
      await writeJson(prefix.bucket, noteKey(topicId), { ...note, writtenMs: Math.floor(clock.wallMs()) })
      this.#written.set(topicId, text)
    }
  }

  /** Writes the cluster heartbeat, but only if the bucket has data that another cluster could take over. */
  async writeHeartbeat(everyMs: number): Promise<void> {
    const { prefix, controller, clock } = this.#ports
    const { image } = controller
    if (this.#wanted().size > 0) {
      const others = Array.from(image.topics.values(), ({ name }) => name).filter(
        (name) => !isInternalTopic(name) && !isTieredTopic(image, name)
      )
      const otherTopics = { count: others.length, names: others.sort().slice(0, OTHER_NAMES_MAX) }
      this.#hasWrittenHeartbeat = true
      await writeJson(prefix.bucket, heartbeatKey, { writtenMs: Math.floor(clock.wallMs()), everyMs, otherTopics })
    } else if (this.#hasWrittenHeartbeat ?? image.leftovers.entries().length > 0) {
      // A broker that is gone cannot delete its own note.
      for (const { key } of await listAll(prefix.bucket, tailNotesPrefix(image.clusterId!)))
        await prefix.bucket.delete(key)
      await prefix.bucket.delete(heartbeatKey)
      this.#hasWrittenHeartbeat = false
    }
  }

  #wanted(): Map<TopicId, Omit<TopicNote, 'writtenMs'>> {
    const { controller, nodeId, config } = this.#ports
    const { image } = controller
    const sources = brokerConfigSources(image, nodeId, config)
    const notes = new Map<TopicId, Omit<TopicNote, 'writtenMs'>>()
    for (const topic of image.topics.values()) {
      if (isTieredTopic(image, topic.name)) notes.set(topic.id, manifestOf(image, topic, sources))
    }
    for (const [topicId, leftover] of image.leftovers.entries()) {
      if (leftover.state === 'kept') notes.set(topicId, { ...leftover.manifest, deletedMs: leftover.deletedMs })
    }
    return notes
  }
}
