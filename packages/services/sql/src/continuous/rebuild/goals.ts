import type { SavedPartition } from '../run/checkpoint.ts'
import type { Goal } from '../run/commit-loop.ts'
import type { InputPartition } from '../run/input-partition.ts'
import type { InputReader } from '../run/input-reader.ts'
import type { Building } from './building.ts'

/** The old view is stopped once the build can read what has arrived in the meantime within this time. */
const LAST_ROUND_MS = 2000
const ROUNDS_MAX = 10
const NOTE_INTERVAL_MS = 1000

type Ends = ReadonlyMap<InputPartition, number>

/** Returns a function that tells whether the partitions have reached some offsets, and reports the progress. */
function progressOf({ context, note }: Building): (ends: Ends) => boolean {
  let notedAtMs = -Infinity
  return (ends) => {
    let [left, all] = [0, 0]
    for (const [{ position, first }, end] of ends) {
      left += Math.max(0, end - position)
      all += Math.max(0, end - first)
    }
    if (left === 0 || context.clock.monotonicMs() - notedAtMs >= NOTE_INTERVAL_MS) {
      notedAtMs = context.clock.monotonicMs()
      note({ builtPercent: left === 0 ? 100 : Math.floor(100 * (1 - left / all)) })
    }
    return left === 0
  }
}

/** A view's build must get at least as far as the old view, so that no row goes back in time. */
export function viewGoal(building: Building, sharesTime: boolean): Goal {
  const { clock } = building.context
  const hasReached = progressOf(building)
  let round: { readonly ends: Ends; readonly startedAtMs: number; readonly isLast: boolean } | undefined
  let rounds = 0
  return {
    async isReached(reader) {
      while (round === undefined || hasReached(round.ends)) {
        if (round?.isLast) return true
        const isQuick = round !== undefined && clock.monotonicMs() - round.startedAtMs < LAST_ROUND_MS
        const isLast = isQuick || ++rounds > ROUNDS_MAX
        if (isLast) await building.old.stop()
        round = { ends: await reader.endsOf(reader.partitions), startedAtMs: clock.monotonicMs(), isLast }
      }
      return false
    },
    lastWatermarkMs: async () => (sharesTime ? await building.servedCheckpoint() : undefined)?.watermarkMs ?? -Infinity
  }
}

/**
 * A stream's build stops exactly at the old stream's offsets and watermark, so that it neither skips nor repeats a
 * result. Tables are read to their end, as they are before every record that is joined with them.
 */
export function streamGoal(building: Building, positions: readonly SavedPartition[], watermarkMs?: number): Goal {
  const hasReached = progressOf(building)
  const endsOf = async (reader: InputReader): Promise<Ends> => {
    const tables = await reader.endsOf(reader.partitions.filter(({ input }) => input.role === 'table'))
    return new Map(reader.partitions.map((partition) => [partition, tables.get(partition) ?? partition.limit]))
  }
  let ends: Ends | undefined
  return {
    limitOf: ({ role, table }, index) =>
      role === 'table'
        ? Infinity
        : (positions.find((at) => at.topic === table.topic && at.role === role && at.partition === index)?.offset ?? 0),
    watermarkMsMax: watermarkMs,
    isReached: async (reader) => hasReached((ends ??= await endsOf(reader))),
    lastWatermarkMs: async () => watermarkMs ?? -Infinity
  }
}
