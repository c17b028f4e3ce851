import {
  type Cluster,
  type Connection,
  InvalidInputError,
  KafkaError,
  partitionText,
  selectPartitions,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { commitOffsets, committedOffsets } from './committed.ts'
import { withCoordinator } from './coordinator.ts'
import { offsetChanges, offsetTarget } from './offset-target.ts'
import { alterShareOffsets, shareStarts } from './share-offsets.ts'
import { findShareGroup } from './state.ts'

export const resetOffsets = operation({
  name: 'groups reset-offsets',
  summary:
    'Computes new offsets for a group that has no members, and commits them if `execute` is set. Creates the group if needed.',
  route: 'POST /groups/{group}/reset-offsets',
  permission: { group: 'Read', topic: 'Read' },
  input: s.object({
    group: s.string('The group id.'),
    target: offsetTarget,
    topics: s.optional(
      s.array(
        s.name(),
        'Topics or partitions, as in `orders` or `orders:0,1`. Default: all partitions of the topics in which the group has an offset.',
        {
          min: 1
        }
      )
    ),
    share: s.optional(s.boolean('If the group does not exist, create it as a share group.')),
    execute: s.optional(s.boolean('Commit the offsets. By default, nothing is changed.'))
  }),
  result: s.object({
    group: s.string(),
    isShare: s.boolean(),
    executed: s.boolean(),
    partitions: s.array(s.object({ ...s.partitionFields, from: s.nullable(s.integer()), to: s.integer() }))
  }),
  async run(session, { group, target, topics, share = false, execute = false }) {
    const atCoordinator = <Value>(attempt: (coordinator: Connection, id: string) => Promise<Value>) =>
      withCoordinator(session, group, (coordinator) => attempt(coordinator, group))
    const isShare = share || (await atCoordinator(findShareGroup)) !== undefined
    const committed = await atCoordinator(isShare ? shareStarts : committedOffsets)
    const named = topics && (await namedPartitions(session.cluster, topics))
    const changes = await offsetChanges(session, { group, isShare, target, committed, partitions: named })
    if (changes.length === 0) {
      const rest = target.kind === 'shift' ? ' to shift' : '; specify the topics to reset'
      throw new KafkaError(`group ${group} has no committed offsets${rest}`, { code: ErrorCode.GROUP_ID_NOT_FOUND })
    }
    const offsets = changes.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
    const commit = isShare ? alterShareOffsets : commitOffsets
    // Only the commit is retried, so that a shift is not applied to offsets that a failed attempt has already stored.
    if (execute) await atCoordinator((coordinator) => commit(coordinator, group, offsets))
    const partitions = changes.map(({ topic, partition, from, to }) => ({ topic, partition, from, to }))
    return { group, isShare, executed: execute, partitions }
  }
})

/** Resolves names of the form `topic` or `topic:0,1`. */
export async function namedPartitions(cluster: Cluster, positions: readonly string[]): Promise<TopicPartition[]> {
  const found = new Map<string, TopicPartition>()
  for (const position of positions) {
    const match = /^([^:]+)(?::(\d+(?:,\d+)*))?$/.exec(position)
    if (match === null) throw new InvalidInputError(`${position}: expected a topic, or its partitions as in orders:0,1`)
    const name = match[1]!
    const metadata = await cluster.topic(name)
    for (const only of match[2]?.split(',').map(Number) ?? [undefined])
      for (const partition of selectPartitions(name, metadata, only)) found.set(partitionText(partition), partition)
  }
  return [...found.values()]
}
