import type { CommittedOffset } from '@gregor/client'
import type { DescribeShareGroupOffsetsResponsePartition } from '@gregor/protocol/messages/describe-share-group-offsets'

type Described = DescribeShareGroupOffsetsResponsePartition

/** What a share group has done with the records at and after its start offset. */
interface QueueProgress {
  /** Two readings of a partition with the same revision have the same state. */
  readonly revision: string
  /** The offset after the last record that the group has seen. */
  readonly seenEnd: number
  /** Undefined unless the state itself was read, which happens only if this cluster lacks it. */
  readonly state?: Pick<Described, 'stateBatches' | 'notes'> | undefined
}

export interface QueueFields {
  /** Undefined if the start offset is the whole state, or if the source gives nothing else. */
  readonly progress?: QueueProgress | undefined
  /** Set if the source gives only the start offset. It is -1 if the source does not know the lag. */
  readonly lag?: number | undefined
}

export type QueueOffset = Required<CommittedOffset> & QueueFields

export function queueFieldsOf({ revision, seenEndOffset: seenEnd, startOffset, lag }: Described): QueueFields {
  if (revision === '') return { lag }
  return seenEnd > startOffset ? { progress: { revision: `${revision} ${seenEnd}`, seenEnd } } : {}
}

/** Treats the records at and after `end` as never delivered. The caller limits the start offset itself. */
export function progressBefore<Item extends QueueOffset>(found: Item, end: number): Item {
  const { progress, offset } = found
  if (progress === undefined) return found
  if (offset >= end) return { ...found, progress: undefined }
  const { state } = progress
  if (state === undefined || Math.max(progress.seenEnd, seenEndOf(state)) <= end) return found
  const kept = {
    stateBatches: state.stateBatches
      .filter(({ firstOffset }) => firstOffset < end)
      .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, end - 1) })),
    notes: state.notes.filter((note) => note.offset < end)
  }
  // The revision of a state that was cut must differ from the source's, so that the rest is copied later.
  const revision = progress.seenEnd > end ? `${progress.revision} ${end}` : progress.revision
  return { ...found, progress: { revision, seenEnd: Math.max(offset, seenEndOf(kept)), state: kept } }
}

const seenEndOf = ({ stateBatches }: NonNullable<QueueProgress['state']>): number =>
  (stateBatches.at(-1)?.lastOffset ?? -1) + 1

/** The approximate memory that the state takes. */
export function bytesOf({ progress }: QueueFields): number {
  const { stateBatches = [], notes = [] } = progress?.state ?? {}
  return notes.reduce((bytes, { errorText }) => bytes + 100 + errorText.length, 64 * stateBatches.length)
}
