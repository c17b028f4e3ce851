import { partitionText } from '@gregor/client'
import { unfencedFailures } from '../brokers/unfenced-failures.ts'
import { metadataWithMoves, requiredReplicas } from '../moves/moves.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'

export const listTopics = operation({
  name: 'topics list',
  summary: 'Lists the topics. Each entry includes the number of under-replicated and offline partitions.',
  route: 'GET /topics',
  permission: { topic: 'Describe' },
  input: s.object({ internal: s.optional(s.boolean('Include internal topics.')) }),
  result: s.object({
    topics: s.array(
      s.object({
        name: s.string(),
        id: s.string(),
        internal: s.boolean(),
        partitions: s.integer(),
        replicationFactor: s.integer(),
        underReplicated: s.integer('The number of partitions with replicas that are not in sync.'),
        offline: s.integer('The number of partitions without a leader.')
      })
    ),
    omitted: s.integer('The number of internal topics that are not listed.')
  }),
  async run(session, { internal = false }) {
    const { topics, moves } = await metadataWithMoves(session.cluster)
    const failed = await unfencedFailures(session)
    const isUp = (id: number): boolean => id >= 0 && !failed.includes(id)
    const listed = topics
      .filter(({ name, isInternal }) => name !== null && (internal || !isInternal))
      .map(({ name, topicId, isInternal, partitions }) => {
        const replicas = partitions.map(({ partitionIndex, replicaNodes }) =>
          requiredReplicas(replicaNodes, moves.get(partitionText({ topic: name!, partition: partitionIndex })))
        )
        return {
          name: name!,
          id: topicId,
          internal: isInternal,
          partitions: partitions.length,
          replicationFactor: replicas[0] ?? 0,
          underReplicated: partitions.filter(({ isrNodes }, index) => isrNodes.filter(isUp).length < replicas[index]!)
            .length,
          offline: partitions.filter(({ leaderId }) => !isUp(leaderId)).length
        }
      })
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    return { topics: listed, omitted: topics.length - listed.length }
  }
})
