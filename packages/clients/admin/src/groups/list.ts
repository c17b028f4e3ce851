import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { listedGroupFields } from './all-groups.ts'
import { groupLags } from './group-lags.ts'
import { type PartitionLag, totalLag } from './lag.ts'
import { withLagSeconds } from './lag-seconds.ts'

/** Records are read only to find the groups that have read everything, and those have the smallest lags. */
const reads = { bytesMax: 64 << 20, order: (a: PartitionLag, b: PartitionLag) => a.lag! - b.lag! }

export const listGroups = operation({
  name: 'groups list',
  summary: 'Lists the groups that the caller may see, with their lag.',
  route: 'GET /groups',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({}),
  result: s.object({
    groups: s.array(
      s.object({
        ...listedGroupFields,
        lag: s.nullable(s.integer('Null unless the lag of every partition is known.')),
        isLagUnknown: s.optional(
          s.boolean('True if the offsets of the group or the end offset of a partition could not be read.')
        ),
        isUpperBound: s.optional(
          s.boolean('The lag includes a partition in which the position of the group is unknown.')
        )
      })
    ),
    missing: s.array(s.string(), 'One error message for each coordinator that did not respond.')
  }),
  async run(session) {
    const { groups, unlisted } = await groupLags(session)
    const lagsWhere = (isShare: boolean) => {
      const own = groups.map(({ type, partitions }) => ((type === 'share') === isShare ? partitions : []))
      return withLagSeconds(session, own, { ...reads, isShare })
    }
    const [consumers, queues] = [await lagsWhere(false), await lagsWhere(true)]
    const checked = groups.map((group, index) => ({ ...group, partitions: [...consumers[index]!, ...queues[index]!] }))
    return {
      groups: checked.map(({ partitions, isComplete, isLagUnknown, ...group }) => ({
        ...group,
        lag: isComplete ? totalLag(partitions) : null,
        ...(isLagUnknown && { isLagUnknown: true }),
        ...(isComplete && partitions.some(({ isUpperBound }) => isUpperBound) && { isUpperBound: true })
      })),
      missing: unlisted
    }
  }
})
