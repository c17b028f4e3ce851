import type { Config, Problem } from '../../kit/index.ts'
import { unusedFields } from '../../transforms/unused-fields.ts'
import { unmatchedMasks } from './column-masks.ts'
import { instantOf } from './envelope.ts'
import { unmatchedMessageKeys } from './message-keys.ts'
import type { TableFormat } from './table-format.ts'

/** Finds the masks, keys and transforms that name something which none of the tables has. */
export function recordProblems(config: Config, formats: readonly TableFormat[]): Problem[] {
  const shapes = formats.map(({ shape }) => shape)
  const now = instantOf(0)
  const event = { provenance: { time: now, txId: null, previousLsn: null }, lsn: 0, mark: 'true', now } as const
  const samples = formats.map((format) => format.sample(event))
  return [...unmatchedMasks(config, shapes), ...unmatchedMessageKeys(config, shapes), ...unusedFields(config, samples)]
}
