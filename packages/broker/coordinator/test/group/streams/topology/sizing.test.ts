import { describe, expect, test } from '@jest/globals'
import { sizeTopology, type SizedTopology } from '../../../../src/group/streams/topology/sizing.ts'
import type { Subtopology, Topology } from '../../../../src/group/streams/topology/topology.ts'
import { joining, topicInfo, topologyOf } from '../../../support/topologies.ts'

const size = (topology: Topology, existing: Readonly<Record<string, number>>): SizedTopology =>
  sizeTopology(topology, {
    byName: (name) => (name in existing ? { id: name, partitionCount: existing[name]! } : undefined)
  })

const counts = (topology: Topology, existing: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(size(topology, existing).partitionCounts)

const writes = (source: string, sink: string) => ({ sourceTopics: [source], repartitionSinkTopics: [sink] })

const wordCount = topologyOf(
  { sourceTopics: ['a', 'b'], repartitionSinkTopics: ['words'] },
  {
    repartitionSourceTopics: [topicInfo('words', { replicationFactor: 2 })],
    stateChangelogTopics: [topicInfo('counts', { topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] })]
  }
)

const joinOfRepartitions = (left: number, right: number, ...more: Partial<Subtopology>[]): Topology =>
  topologyOf(
    writes('a', 'left'),
    writes('b', 'right'),
    {
      repartitionSourceTopics: [topicInfo('left', { partitions: left }), topicInfo('right', { partitions: right })],
      ...joining([], [0, 1])
    },
    ...more
  )

describe('sizing a topology', () => {
  test('derives the partition counts of internal topics from the largest input, and lists those that must be created', () => {
    const { problem, subtopologies, missingTopics } = size(wordCount, { a: 2, b: 5 })
    expect(problem).toEqual({ statusCode: 3, statusDetail: 'Internal topics are missing: counts, words.' })
    expect(Object.fromEntries(subtopologies!)).toEqual({
      0: { taskCount: 5, stateful: false },
      1: { taskCount: 5, stateful: true }
    })
    expect(missingTopics).toEqual([
      { name: 'words', numPartitions: 5, replicationFactor: 2, configs: [] },
      {
        name: 'counts',
        numPartitions: 5,
        replicationFactor: -1,
        configs: [{ name: 'cleanup.policy', value: 'compact' }]
      }
    ])
  })

  test('reports no problem once all topics exist', () => {
    expect(size(wordCount, { a: 2, b: 5, words: 5, counts: 5 })).toMatchObject({
      problem: undefined,
      missingTopics: []
    })
  })

  test('names only the first three of hundreds of missing source topics', () => {
    const sourceTopics = Array.from({ length: 300 }, (_, index) => `in-${100 + index}`)
    expect(size(topologyOf({ sourceTopics }), { 'in-100': 1 })).toMatchObject({
      problem: {
        statusCode: 1,
        statusDetail: expect.stringContaining('in-101, in-102, in-103 and 296 more are missing')
      },
      subtopologies: undefined
    })
  })

  test('reports an internal topic whose source topic has gained partitions, and creates no topics', () => {
    expect(size(wordCount, { a: 6, b: 5, words: 5 })).toMatchObject({
      problem: { statusCode: 2, statusDetail: expect.stringMatching(/words has a partition count of 5.*needs 6/) },
      subtopologies: undefined,
      missingTopics: []
    })
  })

  test('handles a long chain of repartition topics that is listed in reverse order', () => {
    const links = Array.from({ length: 200 }, (_, index) => ({
      repartitionSourceTopics: [topicInfo(`r${index + 1}`)],
      repartitionSinkTopics: [`r${index}`]
    }))
    expect(Object.values(counts(topologyOf(...links, writes('a', 'r200')), { a: 7 }))).toEqual(Array(200).fill(7))
  })

  test('visits subtopologies in the same order as Kafka, in which 11 comes before 1', () => {
    const topology = topologyOf(
      { ...writes('a', 'shared'), subtopologyId: '1' },
      { ...writes('b', 'shared'), subtopologyId: '11' },
      { repartitionSourceTopics: [topicInfo('shared')] }
    )
    expect(counts(topology, { a: 2, b: 3 })).toEqual({ shared: 3 })
  })
})

describe('copartitioning', () => {
  const joinWithSource = (partitions: number): Topology =>
    topologyOf(writes('a', 'r'), {
      sourceTopics: ['b'],
      repartitionSourceTopics: [topicInfo('r', { partitions })],
      stateChangelogTopics: [topicInfo('log')],
      ...joining([0], [0])
    })

  test('gives a repartition topic the same partition count as the source topic that it is joined with', () => {
    expect(counts(joinWithSource(0), { a: 8, b: 3 })).toEqual({ r: 3, log: 3 })
  })

  test('uses the largest partition count if only repartition topics are joined, unless one of them has a fixed count', () => {
    expect(counts(joinOfRepartitions(0, 0), { a: 2, b: 6 })).toEqual({ left: 6, right: 6 })
    expect(counts(joinOfRepartitions(4, 0), { a: 2, b: 6 })).toEqual({ left: 4, right: 4 })
  })

  test('applies the fixed partition count of a topic outside the join, as Kafka does, unless several such topics have different counts', () => {
    const fixed = (name: string, partitions: number) => ({ repartitionSourceTopics: [topicInfo(name, { partitions })] })
    expect(counts(joinOfRepartitions(0, 0, fixed('x', 9)), { a: 2, b: 6 })).toMatchObject({ left: 9, right: 9 })
    expect(counts(joinOfRepartitions(0, 0, fixed('x', 9), fixed('y', 1)), { a: 2, b: 6 })).toMatchObject({ left: 6 })
  })

  test('accepts existing joined topics from the classic protocol, even if a topic outside the join has a different fixed partition count', () => {
    const topology = joinOfRepartitions(0, 0, { repartitionSourceTopics: [topicInfo('x', { partitions: 9 })] })
    expect(size(topology, { a: 2, b: 6, left: 6, right: 6, x: 9 }).problem).toBeUndefined()
  })

  test.each<[string, Topology, string]>([
    ['two sources', topologyOf({ sourceTopics: ['a', 'b'], ...joining([0, 1], []) }), 'a has 2, b has 6'],
    ['a source and a fixed size', joinWithSource(4), 'b has 6, r has 4'],
    ['two fixed sizes', joinOfRepartitions(3, 4), 'left has 3, right has 4']
  ])('reports a conflict between %s', (_, topology, detail) => {
    expect(size(topology, { a: 2, b: 6 }).problem).toEqual({
      statusCode: 2,
      statusDetail: expect.stringContaining(detail)
    })
  })
})
