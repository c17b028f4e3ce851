import { expect, test } from '@jest/globals'
import type { PartitionReport } from '../../../src/reports.ts'
import { shortfallOf } from '../../../src/state/offsets/start-positions.ts'
import { mirrorTopic } from '../../support/state.ts'

const groupAt = (offset: number) => ({
  group: 'g',
  isShareGroup: false,
  offsets: [{ topic: 'in', partition: 0, offset, leaderEpoch: 3, metadata: '' }]
})

test.each([
  { source: 30, local: undefined, stored: 10, atStart: ['g'], behind: ['g'] },
  { source: 30, local: 5, stored: 10, atStart: ['g'], behind: ['g'] },
  { source: 30, local: 10, stored: undefined, atStart: ['g'], behind: ['g'] },
  { source: 30, local: 20, stored: undefined, atStart: [], behind: ['g'] },
  { source: 7, local: undefined, stored: 7, atStart: [], behind: [] }
])(
  'in a log that starts at 10, a group at $source there and $local here gets $stored',
  ({ source, local, ...expected }) => {
    const progress = {
      mirrors: new Map([['in', mirrorTopic('in', 1)]]),
      reports: new Map([['in-0', { startOffset: 10 } as PartitionReport]])
    }
    const here = new Map(local === undefined ? [] : [['g', groupAt(local)]])
    const { starts, ...named } = shortfallOf([groupAt(source)], here, progress)
    expect({ stored: starts[0]?.offsets[0]?.offset, ...named }).toEqual(expected)
  }
)
