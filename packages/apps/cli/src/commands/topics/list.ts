import type { Report, Session } from '@gregor/admin'
import { table } from '@gregor/admin/format/table'
import { metadataWithMoves, requiredReplicas } from '@gregor/admin/moves'
import { count } from '@gregor/base/format'
import { partitionText } from '@gregor/client'

/** `gregor topics list`. */
export async function listTopics({ cluster }: Session, options: { readonly internal: boolean }): Promise<Report> {
  const { topics, moves } = await metadataWithMoves(cluster)
  const listed = topics
    .filter(({ name, isInternal }) => name !== null && (options.internal || !isInternal))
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
        underReplicated: partitions.filter(({ isrNodes }, index) => isrNodes.length < replicas[index]!).length,
        offline: partitions.filter(({ leaderId }) => leaderId < 0).length
      }
    })
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const hidden = topics.length - listed.length
  return { json: { topics: listed }, text: `${listTable(listed)}${hidden === 0 ? '' : `\n${hiddenText(hidden)}`}` }
}

interface ListedTopic {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly underReplicated: number
  readonly offline: number
}

function listTable(topics: readonly ListedTopic[]): string {
  if (topics.length === 0) return 'There are no topics. `gregor topics create NAME` creates one.'
  return table(
    ['topic', 'partitions', 'replicas', 'under-replicated', 'offline'],
    topics.map(({ name, partitions, replicationFactor, underReplicated, offline }) => [
      name,
      partitions,
      replicationFactor,
      underReplicated,
      offline
    ])
  )
}

const hiddenText = (hidden: number): string => `${count(hidden, 'internal topic')} left out: --internal includes them.`
