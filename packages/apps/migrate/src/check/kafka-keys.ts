// Kafka's rules for the keys of its internal topics. These rules deliberately duplicate the coordinators' logic,
// because a check that reused the coordinators' code would have the same bugs.
import { internalTopics } from '@gregor/metadata'
import { Reader } from '@gregor/protocol'
import type { EntryKey, GroupProtocol } from './inventory.ts'

export const coordinatorTopics: readonly string[] = [
  internalTopics.consumerOffsets,
  internalTopics.transactionState,
  internalTopics.shareGroupState
]

const groupTypes: Readonly<Record<number, GroupProtocol>> = { 2: 'classic', 3: 'consumer', 11: 'share', 17: 'streams' }
const memberTypes: Readonly<Record<number, GroupProtocol>> = { 5: 'consumer', 10: 'share', 19: 'streams' }

/** Returns the entry that a record updates, or undefined for unchecked record types such as target assignments. */
export function entryKeyOf(topic: string, key: Buffer): EntryKey | undefined {
  const reader = new Reader(key)
  const type = reader.int16()
  if (topic === internalTopics.transactionState)
    return type === 0 ? { kind: 'transaction', owner: reader.string(), item: '' } : undefined
  if (topic === internalTopics.shareGroupState) {
    if (type > 1) return undefined
    return { kind: 'share partition', owner: `${reader.string()}:${reader.uuid()}:${reader.int32()}`, item: '' }
  }
  if (type <= 1) return { kind: 'offset', owner: reader.string(), item: `${reader.string()}-${reader.int32()}` }
  const [ofGroup, ofMember] = [groupTypes[type], memberTypes[type]]
  if (ofGroup !== undefined) return { kind: 'group', owner: reader.string(), item: '', protocol: ofGroup }
  return ofMember && { kind: 'member', owner: reader.string(), item: reader.string(), protocol: ofMember }
}

/** `Utils.abs(key.hashCode()) % partitionCount` */
export function kafkaPartitionOf(key: string, partitionCount: number): number {
  let hash = 0
  for (let index = 0; index < key.length; index++) hash = (31 * hash + key.charCodeAt(index)) | 0
  return hash === -(2 ** 31) ? 0 : Math.abs(hash) % partitionCount
}
