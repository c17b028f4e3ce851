import { isInternalTopic, topicNameProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { repartitionSizes } from './repartition-sizes.ts'
import { inputTopics, requiredTopics, type Subtopology, summarize, type Topology } from './topology.ts'

interface TopologyProblem {
  readonly errorCode: number
  readonly errorMessage: string
}

/** Checks everything that does not depend on the cluster's topics. Returns undefined if the topology is valid. */
export function topologyProblem(topology: Topology): TopologyProblem | undefined {
  const withPattern = topology.subtopologies.find(({ sourceTopicRegex }) => sourceTopicRegex.length > 0)
  if (withPattern !== undefined) {
    return {
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage:
        `Subtopology ${withPattern.subtopologyId} subscribes to a regular expression, which streams groups do not ` +
        'support. List the source topics by name, or set group.protocol=classic.'
    }
  }
  const errorMessage = namesProblem(topology) ?? structureProblem(topology) ?? unknownSizeProblem(topology)
  return errorMessage === undefined ? undefined : { errorCode: ErrorCode.STREAMS_INVALID_TOPOLOGY, errorMessage }
}

function namesProblem(topology: Topology): string | undefined {
  const sinks = topology.subtopologies.flatMap(({ repartitionSinkTopics }) => repartitionSinkTopics)
  for (const name of [...requiredTopics(topology), ...sinks]) {
    if (isInternalTopic(name)) {
      return `The topology uses ${name}, which is internal to the brokers. Remove this topic from the topology.`
    }
    const problem = topicNameProblem(name)
    if (problem !== undefined) {
      return `${problem}. Check application.id and the names of the topology's topics, stores and repartition steps.`
    }
  }
  return undefined
}

function structureProblem({ epoch, subtopologies }: Topology): string | undefined {
  if (epoch < 0) return `The topology epoch is ${epoch}. Send an epoch of 0 or more.`
  const ids = new Set<string>()
  for (const subtopology of subtopologies) {
    const id = subtopology.subtopologyId
    if (ids.has(id)) return `Two subtopologies have the id ${id}. Give each subtopology its own id.`
    ids.add(id)
    const problem = subtopologyProblem(subtopology)
    if (problem !== undefined) return problem
  }
  return undefined
}

function subtopologyProblem(subtopology: Subtopology): string | undefined {
  const { subtopologyId: id, sourceTopics, repartitionSourceTopics } = subtopology
  if (inputTopics(subtopology).length === 0) return `Subtopology ${id} reads no topic. Add a source topic to it.`
  const sized = subtopology.stateChangelogTopics.find(({ partitions }) => partitions !== 0)
  if (sized !== undefined) {
    return (
      `Changelog topic ${sized.name} has a partition count of ${sized.partitions}, but a changelog always has one ` +
      'partition per task. Send 0 as its partition count.'
    )
  }
  const negative = repartitionSourceTopics.find(({ partitions }) => partitions < 0)
  if (negative !== undefined) {
    return (
      `Repartition topic ${negative.name} has a partition count of ${negative.partitions}. Send a positive count, ` +
      'or 0 to let the coordinator choose.'
    )
  }
  const hasBadIndex = subtopology.copartitionGroups.some(
    (group) =>
      group.sourceTopicRegex.length > 0 ||
      group.sourceTopics.some((index) => sourceTopics[index] === undefined) ||
      group.repartitionSourceTopics.some((index) => repartitionSourceTopics[index] === undefined)
  )
  return hasBadIndex
    ? `A copartition group of subtopology ${id} refers to a topic that the subtopology does not read. Correct its indexes.`
    : undefined
}

function unknownSizeProblem({ subtopologies }: Topology): string | undefined {
  const sizes = repartitionSizes(subtopologies, () => 1)
  const unsized = subtopologies
    .flatMap(({ repartitionSourceTopics }) => repartitionSourceTopics.map(({ name }) => name))
    .filter((name) => !sizes.has(name))
  if (unsized.length === 0) return undefined
  const written = new Set(subtopologies.flatMap(({ repartitionSinkTopics }) => repartitionSinkTopics))
  const unwritten = unsized.find((name) => !written.has(name))
  return unwritten === undefined
    ? `The partition counts of the repartition topics ${summarize(unsized)} cannot be derived, because they depend on a loop ` +
        'without a source topic. Set the partition count of a topic in the loop.'
    : `The partition count of repartition topic ${unwritten} cannot be derived, because no subtopology writes to it. Write to ` +
        'the topic, or set its partition count.'
}
