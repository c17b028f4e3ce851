/** Kafka limits the length of a topic name so that the directory name `name-partition` is a valid file name. */
export const TOPIC_NAME_LENGTH_MAX = 249

/** The internal topics. Coordinators write to them, and clients may read them. */
export const internalTopics = {
  consumerOffsets: '__consumer_offsets',
  transactionState: '__transaction_state',
  shareGroupState: '__share_group_state'
} as const

const internalNames: ReadonlySet<string> = new Set(Object.values(internalTopics))

/** Whether Metadata responses mark the topic as internal. */
export function isInternalTopic(name: string): boolean {
  return internalNames.has(name)
}

/** Returns the reason why a new topic's name is invalid (INVALID_TOPIC_EXCEPTION), or undefined if it is valid. */
export function topicNameProblem(name: string): string | undefined {
  if (name.length === 0) return 'A topic name must not be empty'
  if (name === '.' || name === '..') return `A topic cannot be named "${name}"`
  if (name.length > TOPIC_NAME_LENGTH_MAX) {
    return `A topic name can have at most ${TOPIC_NAME_LENGTH_MAX} characters, but this one has ${name.length}`
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `Topic name ${JSON.stringify(name)} has characters other than letters, digits, ".", "_" and "-"`
  }
  return undefined
}

/**
 * Returns the same key for any two topic names that collide. Metric names do not distinguish "." from "_", so Kafka
 * rejects a topic name that differs from an existing name only in these characters.
 */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}
