import type { BrokerId } from '@gregor/base'
import type { QuorumMember } from '@gregor/metadata'
import type { QuorumState } from './bootstrap.ts'

export type KafkaMetadataChoice =
  /** The quorum is not taken over from Kafka, or most voters have the metadata already. */
  | { readonly type: 'none' }
  | { readonly type: 'wait'; readonly why: string }
  | { readonly type: 'newest'; readonly nodeId: BrokerId }

/**
 * Chooses the copy of Kafka's metadata with which all first voters begin. Kafka stops one node after the other, so the copies end
 * at different offsets. The one that Kafka's Raft would elect has every committed record. If it has more, Kafka would have
 * committed those too. Each voter asks all others and makes the same choice.
 */
export function chooseKafkaMetadata(
  self: Pick<QuorumState, 'nodeId' | 'kafkaPosition'>,
  firstVoters: readonly QuorumMember[],
  answers: ReadonlyMap<BrokerId, QuorumState>
): KafkaMetadataChoice {
  const others = [...answers.values()]
  // Members are recorded by the first commit. From then on no node with an empty log can be elected.
  if (others.some(({ members }) => members.length > 0)) return { type: 'none' }
  const copies = firstVoters.map(({ nodeId, directoryId }) => {
    const answer = answers.get(nodeId)
    const state = nodeId === self.nodeId ? self : answer?.directoryId === directoryId ? answer : undefined
    return { nodeId, position: state?.kafkaPosition }
  })
  const lacking = copies.filter(({ position }) => position === undefined).map(({ nodeId }) => nodeId)
  if (lacking.length === copies.length) return { type: 'none' }
  if (lacking.length > 0) {
    const nodes = `${lacking.length === 1 ? 'node' : 'nodes'} ${lacking.join(', ')}`
    return {
      type: 'wait',
      why: `there is no copy from ${nodes}. Stop Gregor there, run \`gregor migrate\`, and start it again`
    }
  }
  const [newest] = copies.toSorted(
    (left, right) =>
      right.position!.epoch - left.position!.epoch ||
      right.position!.endOffset - left.position!.endOffset ||
      left.nodeId - right.nodeId
  )
  return { type: 'newest', nodeId: newest!.nodeId }
}
