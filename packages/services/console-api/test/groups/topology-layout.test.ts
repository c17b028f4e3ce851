import { expect, test } from '@jest/globals'
import { layOut, type Processor } from '../../src/groups/topology-layout.ts'

const processor = (name: string, successors: string[], more: Partial<Processor> = {}): Processor => ({
  name,
  successors,
  sourceTopics: [],
  sinkTopics: [],
  stores: [],
  ...more
})

const placesOf = (...processors: Processor[]): string[] =>
  layOut(processors).map(({ name, row, column }) => `${name} ${row} ${column}`)

test('places each node below all of its predecessors, and keeps branches from crossing', () => {
  expect(
    placesOf(
      processor('join', [], { sinkTopics: ['a'] }),
      processor('right', ['join'], { sourceTopics: ['b'] }),
      processor('left', ['join'], { sourceTopics: ['a'] })
    )
  ).toEqual(['join 2 0.5', 'right 1 0', 'left 1 1', 'a 3 0.5', 'b 0 0', 'a 0 1'])
})

test('gives every node a distinct position if the description has a cycle or an unknown successor', () => {
  const nodes = layOut([processor('a', ['b', 'nobody'], { sourceTopics: ['in'] }), processor('b', ['a', 'b'])])
  expect(new Set(nodes.map(({ row, column }) => `${row} ${column}`)).size).toBe(3)
  expect(nodes[0]!.successors).toEqual([1])
})
