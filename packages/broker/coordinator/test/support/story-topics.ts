import type { TopicsView, TopicView } from '../../src/group/cluster-view.ts'

/** The topics of a cluster. A topic that is recreated gets a new id. */
export class StoryTopics implements TopicsView {
  private readonly topics = new Map<string, TopicView>()
  private created = 0

  create(name: string, partitionCount: number, mirror?: TopicView['mirror']): void {
    const id = this.topics.get(name)?.id ?? Buffer.from(`${name}-${++this.created}`.padEnd(16)).toString('base64url')
    this.topics.set(name, { id, partitionCount, ...(mirror && { mirror }) })
  }

  delete(name: string): void {
    this.topics.delete(name)
  }

  byName(name: string): TopicView | undefined {
    return this.topics.get(name)
  }

  nameOf(topicId: string): string | undefined {
    for (const [name, { id }] of this.topics) if (id === topicId) return name
    return undefined
  }

  names(): Iterable<string> {
    return this.topics.keys()
  }
}
