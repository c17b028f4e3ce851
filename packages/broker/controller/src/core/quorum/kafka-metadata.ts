import type { BrokerId } from '@gregor/base'
import type { QuorumMember } from '@gregor/metadata'
import type { QuorumState } from './bootstrap.ts'

export type KafkaMetadataChoice =
  /** Either the quorum was not migrated from Kafka, or a majority of the voters already have the metadata. */
  | { readonly type: 'none' }
  | { readonly type: 'wait'; readonly why: string }
  | { readonly type: 'newest'; readonly nodeId: BrokerId }

/**
 * Chooses the copy of Kafka's metadata that all initial voters start from. Kafka's nodes stop one at a time, so the
 * copies end at different offsets. The copy that would win a Kafka Raft election contains every committed record. If
 * that copy also contains uncommitted records, Kafka would have committed those too. Each voter queries all the other
 * voters and makes the same choice.
 */
export function chooseKafkaMetadata(
  self: Pick<QuorumState, 'nodeId' | 'kafkaPosition'>,
  firstVoters: readonly QuorumMember[],
  responses: ReadonlyMap<BrokerId, QuorumState>
): KafkaMetadataChoice {
  const others = [...responses.values()]
  // The first committed entry lists the members. From then on, a node with an empty log cannot be elected.
  if (others.some(({ members }) => members.length > 0)) return { type: 'none' }
  const copies = firstVoters.map(({ nodeId, directoryId }) => {
    const response = responses.get(nodeId)
    const state = nodeId === self.nodeId ? self : response?.directoryId === directoryId ? response : undefined
    return { nodeId, position: state?.kafkaPosition }
  })
  const lacking = copies.filter(({ position }) => position === undefined).map(({ nodeId }) => nodeId)
  if (lacking.length === copies.length) return { type: 'none' }
  if (lacking.length > 0) {
    const nodes = `${lacking.length === 1 ? 'node' : 'nodes'} ${lacking.join(', ')}`
    return {
      type: 'wait',
      why: `no copy of the Kafka metadata is available from ${nodes}. Stop Gregor there, run \`gregor migrate\`, and start it again`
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
