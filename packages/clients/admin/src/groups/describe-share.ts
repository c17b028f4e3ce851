import type { TopicPartition } from '@gregor/client'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { partitionLagFields, shareLags } from './lag.ts'
import { withLagSeconds } from './lag-seconds.ts'
import { logEnds } from './log-ends.ts'
import type { ShareOffset } from './share-offsets.ts'
import type { GroupMember } from './state.ts'

export const sharePartitionFields = {
  ...s.partitionFields,
  startOffset: s.nullable(s.integer('The first unfinished offset. Null if no member has fetched yet.')),
  endOffset: partitionLagFields.endOffset,
  lag: s.nullable(s.integer('In a share group, the number of unfinished records.')),
  lagSeconds: s.nullable(
    s.integer('In a share group, the age of the oldest unfinished record. 0 if there is no lag, null if unknown.')
  )
}

export type SharePartitionLag = s.ObjectOf<typeof sharePartitionFields>

/** Adds each partition's end offset and the age of its oldest unfinished record to the given offsets. */
export async function describeShareOffsets(
  session: Session,
  offsets: readonly ShareOffset[]
): Promise<SharePartitionLag[]> {
  const ends = await logEnds(session.cluster, offsets)
  const [lags = []] = await withLagSeconds(session, [shareLags(offsets, ends)], { isShare: true })
  return offsets.map(({ topic, partition, startOffset }, index) => {
    const { endOffset, lag, lagSeconds } = lags[index]!
    const figures = startOffset === null ? { lag: null, lagSeconds: null } : { lag, lagSeconds }
    return { topic, partition, startOffset, endOffset, ...figures }
  })
}

export const membersAt = (members: readonly GroupMember[], { topic, partition }: TopicPartition): GroupMember[] =>
  members.filter(({ assignment }) => assignment.some((of) => of.topic === topic && of.partitions.includes(partition)))
