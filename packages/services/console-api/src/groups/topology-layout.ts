import { groupBy } from '@gregor/base'
import type { TopologyNode } from './responses.ts'

export interface Processor {
  readonly name: string
  readonly sourceTopics: readonly string[]
  readonly sinkTopics: readonly string[]
  readonly stores: readonly string[]
  readonly successors: readonly string[]
}

type Node = { -readonly [Key in keyof TopologyNode]: TopologyNode[Key] }

/**
 * Places the processors and their topics in rows, so that records flow downwards. The description comes from a client,
 * so it may name unknown successors or contain a cycle.
 */
export function layOut(processors: readonly Processor[]): TopologyNode[] {
  const nodes = graphOf(processors)
  const predecessors = nodes.map((): Node[] => [])
  for (const node of nodes) for (const index of node.successors) predecessors[index]!.push(node)
  const waiting = predecessors.map(({ length }) => length)
  const placed = nodes.filter((_, index) => waiting[index] === 0)
  for (const node of placed) {
    for (const index of node.successors) {
      nodes[index]!.row = Math.max(nodes[index]!.row, node.row + 1)
      if (--waiting[index]! === 0) placed.push(nodes[index]!)
    }
  }
  const rows = [...groupBy([...nodes.keys()], (index) => nodes[index]!.row)].sort(([a], [b]) => a - b)
  const width = Math.max(...rows.map(([, row]) => row.length))
  // Sorting each row by the columns of its predecessors avoids most edge crossings.
  const above = (index: number): number =>
    predecessors[index]!.reduce((sum, { column }) => sum + column, 0) / (predecessors[index]!.length || 1)
  for (const [, row] of rows) {
    row.sort((a, b) => above(a) - above(b))
    for (const [position, index] of row.entries()) nodes[index]!.column = position + (width - row.length) / 2
  }
  return nodes
}

/** Each processor's node has the same index as the processor. A topic that is both read and written gets two nodes. */
function graphOf(processors: readonly Processor[]): Node[] {
  const indexes = new Map(processors.map(({ name }, index) => [name, index]))
  const sinks = [...new Set(processors.flatMap(({ sinkTopics }) => sinkTopics))]
  const node = (kind: Node['kind'], name: string, successors: number[] = [], stores: readonly string[] = []): Node => {
    return { kind, name, stores, successors, row: 0, column: 0 }
  }
  return [
    ...processors.map(({ name, successors, sinkTopics, stores }) => {
      const next = successors.flatMap((successor) => indexes.get(successor) ?? [])
      const written = sinkTopics.map((topic) => processors.length + sinks.indexOf(topic))
      return node('processor', name, [...new Set([...next, ...written])], stores)
    }),
    ...sinks.map((topic) => node('topic', topic)),
    ...processors.flatMap(({ sourceTopics }, index) => sourceTopics.map((topic) => node('topic', topic, [index])))
  ]
}
