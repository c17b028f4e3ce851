import type { TopicsView } from '../../cluster-view.ts'
import { copartition } from './copartition.ts'
import { inKafkaOrder } from './kafka-order.ts'
import { largest, repartitionSizes } from './repartition-sizes.ts'
import { inputTopics, isStateful, summarize, type TopicInfo, type Topology } from './topology.ts'

export interface SizedSubtopology {
  readonly taskCount: number
  readonly stateful: boolean
}

export interface MissingTopic {
  readonly name: string
  readonly numPartitions: number
  /** -1 stands for the broker's default, as in CreateTopics. */
  readonly replicationFactor: number
  readonly configs: readonly { readonly name: string; readonly value: string }[]
}

export interface SizedTopology {
  /** The heartbeat status that explains why tasks cannot be assigned, or undefined if the topology is ready. */
  readonly problem: { readonly statusCode: number; readonly statusDetail: string } | undefined
  /**
   * The sized subtopologies, keyed by id. Undefined if source topics are missing or topics are incorrectly partitioned.
   */
  readonly subtopologies: ReadonlyMap<string, SizedSubtopology> | undefined
  /** The partition count of each repartition and changelog topic. */
  readonly partitionCounts: ReadonlyMap<string, number>
  readonly missingTopics: readonly MissingTopic[]
}

const MISSING_SOURCE_TOPICS = 1
const INCORRECTLY_PARTITIONED_TOPICS = 2
const MISSING_INTERNAL_TOPICS = 3

/** Derives the tasks and the internal topics of a valid topology from the cluster's topics (KIP-1071). */
export function sizeTopology(topology: Topology, topics: Pick<TopicsView, 'byName'>): SizedTopology {
  const ordered = inKafkaOrder(topology.subtopologies)
  const existingSize = (name: string): number | undefined => topics.byName(name)?.partitionCount
  const sources = new Set(ordered.flatMap(({ sourceTopics }) => sourceTopics))
  const missingSources = [...sources].filter((name) => existingSize(name) === undefined).sort()
  if (missingSources.length > 0) {
    return unsized(
      MISSING_SOURCE_TOPICS,
      `Source topics ${summarize(missingSources)} are missing. Create them before you start the application`
    )
  }

  const sizes = repartitionSizes(ordered, (name) => existingSize(name)!)
  const sizeOf = (name: string): number => existingSize(name) ?? sizes.get(name)!
  const conflict = copartition(ordered, sizes, existingSize)
  if (conflict !== undefined) return unsized(INCORRECTLY_PARTITIONED_TOPICS, conflict)

  const subtopologies = new Map<string, SizedSubtopology>()
  const internal = new Map<string, MissingTopic>()
  for (const subtopology of ordered) {
    const taskCount = largest(inputTopics(subtopology).map(sizeOf))
    subtopologies.set(subtopology.subtopologyId, { taskCount, stateful: isStateful(subtopology) })
    for (const info of subtopology.repartitionSourceTopics) {
      internal.set(info.name, toCreate(info, sizes.get(info.name)!))
    }
    for (const info of subtopology.stateChangelogTopics) internal.set(info.name, toCreate(info, taskCount))
  }
  return compareWithCluster(subtopologies, [...internal.values()], existingSize)
}

function compareWithCluster(
  subtopologies: ReadonlyMap<string, SizedSubtopology>,
  internal: readonly MissingTopic[],
  existingSize: (name: string) => number | undefined
): SizedTopology {
  const wrong = internal.find(({ name, numPartitions }) => (existingSize(name) ?? numPartitions) !== numPartitions)
  if (wrong !== undefined) {
    return unsized(
      INCORRECTLY_PARTITIONED_TOPICS,
      `Internal topic ${wrong.name} has a partition count of ${existingSize(wrong.name)}, but the topology needs ` +
        `${wrong.numPartitions}. This happens when a source topic gets more partitions. Stop the application and ` +
        'reset it with kafka-streams-application-reset, which deletes its internal topics and the state in them.'
    )
  }
  const missingTopics = internal.filter(({ name }) => existingSize(name) === undefined)
  const statusDetail = `Internal topics are missing: ${summarize(missingTopics.map(({ name }) => name).sort())}.`
  return {
    problem: missingTopics.length === 0 ? undefined : { statusCode: MISSING_INTERNAL_TOPICS, statusDetail },
    subtopologies,
    partitionCounts: new Map(internal.map(({ name, numPartitions }) => [name, numPartitions])),
    missingTopics
  }
}

const unsized = (statusCode: number, statusDetail: string): SizedTopology => ({
  problem: { statusCode, statusDetail },
  subtopologies: undefined,
  partitionCounts: new Map(),
  missingTopics: []
})

const toCreate = ({ name, replicationFactor, topicConfigs }: TopicInfo, numPartitions: number): MissingTopic => ({
  name,
  numPartitions,
  replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
  configs: topicConfigs.map(({ key, value }) => ({ name: key, value }))
})
