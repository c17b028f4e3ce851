import { TopicId } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { isReadOnly, kinds, type MetadataDelta, mirrorsOf } from '@gregor/metadata'
import type { LinkContext, RecordCopier } from '../parts.ts'
import type { PartitionReport } from '../reports.ts'
import { FetchMemory } from './fetch-memory.ts'
import { LinkCopier } from './link-copier.ts'
import type { Removed, Saved } from './core/removed.ts'

/** Keeps one `LinkCopier` for each link in the metadata. */
export class RecordCopiers implements RecordCopier {
  readonly #context: LinkContext
  readonly #memory: FetchMemory
  readonly #copiers = new Map<string, LinkCopier>()
  #isStopped = false

  constructor(context: LinkContext) {
    this.#context = context
    this.#memory = new FetchMemory(context.memoryBytes)
    context.metrics.onScrape(() => {
      for (const copier of this.#copiers.values())
        copier.meters.collect(copier.partitions(), context.clock.monotonicMs())
    })
    this.#readLinks()
  }

  apply(delta: MetadataDelta): void {
    if (this.#isStopped) return
    if (kinds.links.changedIn(delta).length > 0) this.#readLinks()
    const changed = new Set([
      ...kinds.mirrors.changedIn(delta).map(TopicId),
      ...delta.removedTopics.map(({ id }) => id),
      ...delta.partitions.map(({ after }) => after.topicId)
    ])
    for (const topicId of changed) this.#readTopic(topicId)
  }

  report(link: string): PartitionReport[] {
    const nowMs = this.#context.clock.monotonicMs()
    return [...(this.#copiers.get(link)?.partitions() ?? [])].flatMap((partition) => partition.report(nowMs) ?? [])
  }

  saveRemoved(link: string, removed: Removed): Promise<Saved> {
    return this.#copiers.get(link)?.saveRemoved(removed) ?? Promise.reject(new KafkaError(`there is no link ${link}`))
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    for (const copier of this.#copiers.values()) copier.stop()
    this.#copiers.clear()
  }

  #readLinks(): void {
    const { image } = this.#context
    const links = new Map(image.links.values().map((link) => [link.name, link]))
    for (const [name, copier] of this.#copiers) {
      if (links.has(name)) continue
      copier.stop()
      this.#copiers.delete(name)
    }
    for (const [name, link] of links) {
      const known = this.#copiers.get(name)
      if (known !== undefined) known.setLink(link)
      else {
        this.#copiers.set(name, new LinkCopier(this.#context, this.#memory, link))
        for (const { topicId } of mirrorsOf(image, name)) this.#readTopic(topicId)
      }
    }
  }

  #readTopic(topicId: TopicId): void {
    const { image } = this.#context
    const [topic, mirror] = [image.topics.get(topicId), image.mirrors.get(topicId)]
    for (const [name, copier] of this.#copiers) {
      if (topic !== undefined && isReadOnly(mirror) && mirror.link === name) copier.setTopic(topic, mirror)
      else copier.removeTopic(topicId)
    }
  }
}
