import { copiedJobsOf, isInternalTopic, isJobResource, type Link, SINK_GROUP_PREFIX } from '@gregor/metadata'

export const schemasTopic = '_schemas'
export const DIVERGED_SUFFIX = '.diverged'

/** Topics that are specific to one cluster, although Kafka and its hosted variants do not mark them as internal. */
const vendorTopic =
  /^(__cluster_metadata|__remote_log_metadata|__amazon_msk_canary.*|__redpanda.*|_redpanda\..*|_confluent-(tier-state|link-metadata|metadata-auth|metrics|telemetry-metrics)|_confluent_balancer_.*)$/

/**
 * Returns a predicate that matches names against the patterns. In a pattern, `*` matches any text, and every other
 * character matches itself.
 */
export function nameMatcher(patterns: readonly string[]): (name: string) => boolean {
  const exact = new Set(patterns.filter((pattern) => !pattern.includes('*')))
  const split = patterns.filter((pattern) => pattern.includes('*')).map((pattern) => pattern.split('*'))
  return (name) => exact.has(name) || split.some((parts) => containsInOrder(name, parts))
}

/** A regular expression would backtrack, and take exponential time for a pattern with many stars. */
function containsInOrder(name: string, parts: readonly string[]): boolean {
  if (!name.startsWith(parts[0]!)) return false
  let position = parts[0]!.length
  for (let index = 1; index < parts.length - 1; index++) {
    const found = name.indexOf(parts[index]!, position)
    if (found < 0) return false
    position = found + parts[index]!.length
  }
  const last = parts.at(-1)!
  return name.length - last.length >= position && name.endsWith(last)
}

/** Returns a test for whether the link copies a group's offsets. A job's group is copied while the job is. */
export function groupMatcher({ groups, jobs = [] }: Pick<Link, 'groups' | 'jobs'>): (name: string) => boolean {
  const isIncluded = nameMatcher(groups)
  const ofJobs = new Map(
    jobs.map(({ name, stateTopic, isSink, hasMoved }) => [isSink ? SINK_GROUP_PREFIX + name : stateTopic, !hasMoved])
  )
  return (name) => ofJobs.get(name) ?? (isIncluded(name) && !isJobResource(name))
}

type Selection = Pick<Link, 'topics' | 'excludedTopics' | 'schemas' | 'jobs'>

/**
 * Returns a test for whether the link copies a topic. The link's `schemas` setting alone determines whether `_schemas`
 * is copied.
 */
export function topicMatcher({ topics, excludedTopics, schemas, jobs }: Selection): (name: string) => boolean {
  const copiedJobs = copiedJobsOf({ jobs })
  const states = new Set(copiedJobs.map(({ stateTopic }) => stateTopic))
  const isIncluded = nameMatcher([...topics, ...copiedJobs.flatMap(({ rejects }) => rejects)])
  const isExcluded = nameMatcher(excludedTopics)
  // Each cluster must be able to write to its own topics for diverged records, so patterns never match these topics.
  const isDiverged = (name: string): boolean => name.endsWith(DIVERGED_SUFFIX) && !topics.includes(name)
  return (name) =>
    name === schemasTopic
      ? schemas === 'topic'
      : states.has(name) ||
        (isIncluded(name) &&
          !isExcluded(name) &&
          !isInternalTopic(name) &&
          !isJobResource(name) &&
          !vendorTopic.test(name) &&
          !isDiverged(name))
}

/** Selects the topics that a link copies from the topics of a Metadata response. */
export function selectTopics<Topic extends { readonly name: string | null; readonly isInternal?: boolean }>(
  link: Selection,
  topics: readonly Topic[]
): (Topic & { readonly name: string })[] {
  const matches = topicMatcher(link)
  return topics.filter(
    (topic): topic is Topic & { readonly name: string } =>
      topic.name !== null && (topic.isInternal !== true || topic.name === schemasTopic) && matches(topic.name)
  )
}
