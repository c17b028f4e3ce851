import { BrokerId } from '@gregor/base'
import type { BalancePartition, PartitionImage } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { stillApplies } from '../../src/core/balance/next-moves.ts'

const on = (ids: readonly number[]): { readonly replicas: readonly BrokerId[] } => ({ replicas: ids.map(BrokerId) })
const shrinking = { original: on([1, 2]).replicas, target: on([1]).replicas }

test.each([
  ['is unchanged', true, [1, 2], undefined],
  ['has another preferred leader', true, [2, 1], undefined],
  ['was moved by another tool', false, [1, 4], undefined],
  ['has lost a replica', false, [1], undefined],
  ['is moving', false, [1, 2], shrinking],
  ['was deleted', false, undefined, undefined]
])(
  'checks whether a planned move still applies to a partition that %s (expected: %s)',
  (_, applies, replicas, moving) => {
    const image = { partition: () => replicas && (on(replicas) as PartitionImage), reassignment: () => moving }
    expect(stillApplies(image, { partition: on([1, 2]) as BalancePartition })).toBe(applies)
  }
)
