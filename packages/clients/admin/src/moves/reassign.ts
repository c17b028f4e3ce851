import { checked, partitionText, type TopicPartition } from '@gregor/client'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { requirePartition } from '../topics/require-partition.ts'

const result = s.object({ previousReplicas: s.array(s.integer()) })

export const startReassignment = operation({
  name: 'reassignments start',
  summary: 'Starts moving a partition to other brokers.',
  route: 'PUT /reassignments/{topic}/{partition}',
  permission: { cluster: 'Alter', topic: 'Describe' },
  input: s.object({
    ...s.partitionInput,
    replicas: s.array(s.id(), 'The new replicas. The first is the preferred leader.', { min: 1 })
  }),
  result,
  run: (session, { replicas, ...partition }) => reassign(session, partition, replicas)
})

export const cancelReassignment = operation({
  name: 'reassignments cancel',
  summary: 'Cancels the reassignment of a partition. The partition keeps its original replicas.',
  route: 'DELETE /reassignments/{topic}/{partition}',
  permission: { cluster: 'Alter', topic: 'Describe' },
  input: s.object(s.partitionInput),
  result,
  run: (session, partition) => reassign(session, partition, null)
})

async function reassign(
  { cluster, audit }: Session,
  { topic, partition }: TopicPartition,
  replicas: readonly number[] | null
) {
  const previousReplicas = (await requirePartition(cluster, { topic, partition })).replicaNodes
  const resource = `partition ${partitionText({ topic, partition })}`
  const response = await cluster.request(AlterPartitionReassignmentsApi, {
    topics: [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }]
  })
  for (const { errorCode, errorMessage } of [response, ...response.responses.flatMap((each) => each.partitions)])
    checked(errorCode, resource, errorMessage)
  audit?.({ operation: 'AlterPartitionReassignments', resource, details: `replicas were ${previousReplicas.join()}` })
  return { previousReplicas }
}
