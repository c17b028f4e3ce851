import { compilePattern } from '@gregor/base'
import { checked, partitionOfKey, partitionText } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import type { AssignedPartition, TaskContext } from '../../kit/index.ts'

type Topic = Pick<MetadataResponseTopic, 'name' | 'topicId' | 'errorCode'> & { readonly partitions: readonly unknown[] }

/** Returns a test for the topics that a sink reads, or what is wrong with `regex`. */
export function selectionOf(
  names: readonly string[],
  regex: string,
  deadLetters: string | undefined
): ((name: string) => boolean) | string {
  if (names.length > 0) return (name) => names.includes(name)
  const pattern = compilePattern(regex)
  return typeof pattern === 'string'
    ? pattern
    : (name) => pattern(name) && name !== deadLetters && !name.startsWith('__')
}

/**
 * Decides which partitions a sink's task reads. Adding topics or partitions never moves a partition to another task.
 */
export class InputTopics {
  /** Null if `topics.regex` selects the topics. */
  readonly names: readonly string[] | null
  readonly #task: Pick<TaskContext, 'task' | 'taskCount'>
  readonly #selects: (name: string) => boolean
  readonly #nameIndexes: ReadonlyMap<string, number>
  readonly #topicIds = new Map<string, string>()
  readonly #assigned = new Set<string>()

  constructor({ config, task, taskCount }: Pick<TaskContext, 'config' | 'task' | 'taskCount'>) {
    const names = [...new Set(config.list('topics'))]
    const deadLetters = config.optional('errors.deadletterqueue.topic.name')
    const selects = selectionOf(names, config.optional('topics.regex') ?? '', deadLetters)
    if (typeof selects === 'string') throw new Error(`topics.regex is not valid: ${selects}.`)
    this.names = names.length > 0 ? names : null
    this.#nameIndexes = new Map(names.map((name, index) => [name, index]))
    this.#task = { task, taskCount }
    this.#selects = selects
  }

  /** The listed topics that do not exist yet. */
  get missing(): string[] {
    return (this.names ?? []).filter((name) => !this.#topicIds.has(name))
  }

  get topicIds(): ReadonlyMap<string, string> {
    return this.#topicIds
  }

  /** Returns this task's new partitions. Throws if a topic was deleted, because its positions no longer apply. */
  update(metadata: readonly Topic[]): AssignedPartition[] {
    const topics = metadata.filter(
      ({ name, errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && this.#selects(name!)
    )
    for (const { name, errorCode } of topics) checked(errorCode, `Topic ${name} cannot be read`)
    const current = new Map(topics.map(({ name, topicId }) => [name!, topicId]))
    for (const [name, topicId] of this.#topicIds)
      if (current.get(name) !== topicId)
        throw new Error(
          `Topic ${name} was deleted, along with any records that the connector had not written yet. The connector restarts. If the topic is recreated, the connector reads it from the beginning.`
        )
    return topics.flatMap(({ name, topicId, partitions }) => {
      this.#topicIds.set(name!, topicId)
      const all = partitions.map((_, partition) => ({ topic: name!, partition, topicId }))
      const added = all.filter((place) => this.#isOwn(place) && !this.#assigned.has(partitionText(place)))
      for (const place of added) this.#assigned.add(partitionText(place))
      return added
    })
  }

  #isOwn({ topic, partition }: AssignedPartition): boolean {
    const { task, taskCount } = this.#task
    const first = this.#nameIndexes.get(topic) ?? partitionOfKey(Buffer.from(topic), taskCount)
    return (first + partition) % taskCount === task
  }
}
