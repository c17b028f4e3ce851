import { describe, expect, test } from '@jest/globals'
import type { MetadataRecord } from '@gregor/metadata'
import { MoveRules } from '../../src/checkers/metadata/move-rules.ts'
import { apply, brokenBy, brokerRecord, FakeNode, partitionRecord, partitionZero, topicRecord } from './fakes.ts'

const start = [...[1, 2, 3, 4].map((id) => brokerRecord(id)), topicRecord(), partitionRecord({})]

const reassigned = (reassignment: { original: number[]; target: number[] } | undefined): MetadataRecord =>
  ({ type: 'reassignment', ...partitionZero, reassignment }) as unknown as MetadataRecord

function history(...batches: MetadataRecord[][]): string {
  const checkers = [new MoveRules()]
  const node = new FakeNode(1)
  return brokenBy(() => {
    for (const [index, records] of [start, ...batches].entries()) apply(checkers, node, index + 1, records)
  })
}

const begun = [
  partitionRecord({ replicas: [4, 2, 3, 1], partitionEpoch: 1 }),
  reassigned({ original: [1, 2, 3], target: [4, 2, 3] })
]
const over = reassigned(undefined)

describe('the reassignment checker', () => {
  const good: [name: string, batches: MetadataRecord[][]][] = [
    [
      'a move to another broker that is in sync',
      [
        begun,
        [partitionRecord({ replicas: [4, 2, 3], isr: [4, 2], leader: 4, leaderEpoch: 1, partitionEpoch: 2 }), over]
      ]
    ],
    [
      'a move back to the original replicas',
      [begun, [partitionRecord({ isr: [1], leaderEpoch: 1, partitionEpoch: 2 }), over]]
    ],
    ['a reordering of the replicas', [[partitionRecord({ replicas: [3, 2, 1], isr: [1], partitionEpoch: 1 })]]]
  ]
  test.each(good)('accepts %s', (_name, batches) => {
    expect(history(...batches)).toBe('none')
  })

  const bad: [name: string, batches: MetadataRecord[][]][] = [
    [
      'a move to a broker that is not in sync',
      [
        begun,
        [partitionRecord({ replicas: [4, 2, 3], isr: [2, 3], leader: 2, leaderEpoch: 1, partitionEpoch: 2 }), over]
      ]
    ],
    [
      'a move that leaves fewer in-sync replicas than writes need',
      [begun, [partitionRecord({ replicas: [4, 2, 3], isr: [4], leader: 4, leaderEpoch: 1, partitionEpoch: 2 }), over]]
    ],
    [
      'a move to fewer replicas, one of which is not in sync',
      [[partitionRecord({ replicas: [1, 2], isr: [1], leaderEpoch: 1 })]]
    ],
    [
      'a replica removal within a leader epoch',
      [[partitionRecord({ replicas: [1, 2], isr: [1, 2], partitionEpoch: 1 })]]
    ],
    [
      'a move that drops the old replicas at its start',
      [[partitionRecord({ replicas: [4, 2, 3], leaderEpoch: 1 }), begun[1]!]]
    ],
    [
      'a move that loses track of its original replicas',
      [begun, [begun[0]!, reassigned({ original: [4, 2, 3], target: [1, 2, 3] })]]
    ]
  ]
  test.each(bad)('P16: rejects %s', (_name, batches) => {
    expect(history(...batches)).toBe('P16')
  })
})
