import { describe, expect, test } from '@jest/globals'
import { firstDifference } from '../../../../src/group/streams/topology/difference.ts'
import type { Subtopology } from '../../../../src/group/streams/topology/topology.ts'
import { joining, topicInfo, topologyOf } from '../../../support/topologies.ts'

const retention = (value: string) => ({ topicConfigs: [{ key: 'retention.ms', value }] })
const base = {
  sourceTopics: ['a', 'b', 'c'],
  stateChangelogTopics: [topicInfo('log', retention('1'))],
  repartitionSourceTopics: [topicInfo('r')],
  ...joining([0, 1], [])
}

describe('the first difference between two topologies', () => {
  test('ignores the epoch and the order of lists', () => {
    const stored = topologyOf(base, { sourceTopics: ['d'] })
    const { subtopologies } = topologyOf(
      { ...base, sourceTopics: ['c', 'b', 'a'], ...joining([1, 2], []) },
      { sourceTopics: ['d'] }
    )
    expect(firstDifference(stored, { epoch: 1, subtopologies: subtopologies.toReversed() })).toBeUndefined()
  })

  test.each<[Partial<Subtopology>, string]>([
    [{ subtopologyId: '7' }, 'adds subtopology 7'],
    [{ sourceTopics: ['a', 'b'] }, 'lacks source topic c in subtopology 0'],
    [{ stateChangelogTopics: [] }, 'lacks changelog topic log in subtopology 0'],
    [{ repartitionSinkTopics: ['s'] }, 'adds the output to repartition topic s in subtopology 0'],
    [joining([0, 1], [0]), 'adds the join of a, b, r in subtopology 0'],
    [
      { repartitionSourceTopics: [topicInfo('r', { partitions: 4 })] },
      'changes the partition count of repartition topic r in subtopology 0 from the default to 4'
    ],
    [
      { repartitionSourceTopics: [topicInfo('r', { replicationFactor: 3 })] },
      'changes the replication factor of repartition topic r in subtopology 0 from the default to 3'
    ],
    [
      { stateChangelogTopics: [topicInfo('log', retention('2'))] },
      'changes config retention.ms of changelog topic log in subtopology 0 from "1" to "2"'
    ]
  ])('names the change %j', (change, clause) => {
    expect(firstDifference(topologyOf(base), topologyOf({ ...base, ...change }))).toBe(`the new topology ${clause}`)
  })
})
