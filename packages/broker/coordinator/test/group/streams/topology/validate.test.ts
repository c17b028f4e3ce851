import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { Topology } from '../../../../src/group/streams/topology/topology.ts'
import { topologyProblem } from '../../../../src/group/streams/topology/validate.ts'
import { joining, topicInfo, topologyOf } from '../../../support/topologies.ts'

const reads = { sourceTopics: ['in'] }
const loop = (partitions: number): Topology =>
  topologyOf(
    { repartitionSourceTopics: [topicInfo('a', { partitions })], repartitionSinkTopics: ['b'] },
    { repartitionSourceTopics: [topicInfo('b')], repartitionSinkTopics: ['a'] }
  )

describe('topology validation', () => {
  test.each<[string, Topology, RegExp]>([
    ['an invalid source name', topologyOf({ sourceTopics: ['a b'] }), /"a b" has characters.*Check application.id/],
    [
      'a changelog name that is too long',
      topologyOf({ ...reads, stateChangelogTopics: [topicInfo('x'.repeat(250))] }),
      /at most 249/
    ],
    ['an invalid sink name', topologyOf({ ...reads, repartitionSinkTopics: [''] }), /must not be empty/],
    [
      'an internal topic',
      topologyOf({ sourceTopics: ['__consumer_offsets'] }),
      /__consumer_offsets, which is internal/
    ],
    [
      'a changelog with a partition count',
      topologyOf({ ...reads, stateChangelogTopics: [topicInfo('log', { partitions: 3 })] }),
      /Changelog topic log has a partition count of 3/
    ],
    [
      'a negative partition count',
      topologyOf({ repartitionSourceTopics: [topicInfo('r', { partitions: -1 })] }),
      /r has a partition count of -1/
    ],
    ['a loop of unknown size', loop(0), /a, b cannot be derived.*loop/],
    [
      'a repartition topic that nothing writes',
      topologyOf({ ...reads, repartitionSourceTopics: [topicInfo('r')] }),
      /no subtopology writes/
    ],
    ['a subtopology without input', topologyOf({}), /Subtopology 0 reads no topic/],
    ['a repeated id', topologyOf(reads, { ...reads, subtopologyId: '0' }), /Two subtopologies have the id 0/],
    ['a source index out of range', topologyOf({ ...reads, ...joining([0, 1], []) }), /copartition group/],
    ['a repartition index out of range', topologyOf({ ...reads, ...joining([0], [-1]) }), /copartition group/],
    ['a negative epoch', { ...topologyOf(reads), epoch: -1 }, /epoch is -1/]
  ])('rejects %s as an invalid topology', (_, topology, message) => {
    expect(topologyProblem(topology)).toEqual({
      errorCode: ErrorCode.STREAMS_INVALID_TOPOLOGY,
      errorMessage: expect.stringMatching(message)
    })
  })

  test('rejects a regular expression as an invalid request', () => {
    expect(topologyProblem(topologyOf({ sourceTopicRegex: ['in.*'] }))).toEqual({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringContaining('List the source topics by name')
    })
  })

  test('accepts a cycle if its partition count is fixed', () => {
    expect(topologyProblem(loop(4))).toBeUndefined()
  })
})
