import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { copyLimits, sustainedRate } from './copy-limits.ts'
import { copySizes } from './copy-sizes.ts'
import { logSizes } from './log-sizes.ts'
import { movingFields, type MovingPartition } from './moves.ts'

const copy = s.object(
  {
    broker: s.integer(),
    state: s.oneOf(['in sync', 'copying', 'down']),
    bytes: s.nullable(s.integer('The number of bytes copied so far. Null if the broker did not report it.')),
    totalBytes: s.nullable(s.number()),
    bytesPerSecond: s.nullable(s.integer('The sampled copy rate, capped at the throttles that the user may read.')),
    secondsLeft: s.nullable(s.integer('Null if unknown, or if producers write at least as fast as the broker copies.'))
  },
  'The progress of one new replica.'
)

export type Copy = s.Infer<typeof copy>

export const moveProgress = s.object({
  ...movingFields,
  copies: s.array(copy),
  secondsLeft: s.nullable(s.integer('The time until the slowest replica has caught up. Null if unknown.'))
})

export type MoveProgress = s.Infer<typeof moveProgress>

interface ProgressOptions {
  readonly watchMs?: number
  /** Whether to read the throttles of a partition and cap its copy rate at them. Default: true. */
  readonly isCapped?: (move: MovingPartition) => boolean
}

/** If a new replica is not in sync yet, this function waits for `watchMs` to measure the copy rate. */
export async function progressOf(
  session: Session,
  moves: readonly MovingPartition[],
  { watchMs = 1000, isCapped = () => true }: ProgressOptions = {}
): Promise<MoveProgress[]> {
  if (moves.length === 0) return []
  const { cluster, clock, pause } = session
  const live = await cluster.refresh()
  const wanted = moves.flatMap((move) =>
    [move.leader, ...move.adding].filter((broker) => live.has(broker)).map((broker) => [broker, move] as const)
  )
  const startMs = clock.monotonicMs()
  const before = await logSizes(cluster, wanted)
  const isCopying = ({ adding, isr }: MovingPartition): boolean =>
    adding.some((broker) => live.has(broker) && !isr.includes(broker))
  const watches = moves.some(isCopying)
  if (watches) await pause(watchMs)
  const after = watches ? await logSizes(cluster, wanted) : before
  const seconds = (clock.monotonicMs() - startMs) / 1000
  const toCopy = await copySizes(cluster, moves)
  const limitsOf = copyLimits(cluster)
  const progress = moves.map(async (move): Promise<MoveProgress> => {
    const pending = move.adding.map(async (broker): Promise<Copy> => {
      const state = move.isr.includes(broker) ? 'in sync' : live.has(broker) ? 'copying' : 'down'
      const [bytes, localBytes] = [after(broker, move) ?? null, after(move.leader, move) ?? null]
      // More segments may have been uploaded since the replica started copying.
      const totalBytes = localBytes && Math.min(Math.max(toCopy(move, localBytes), bytes ?? 0), localBytes)
      const growthOf = (id: number): number => ((after(id, move) ?? 0) - (before(id, move) ?? 0)) / seconds
      const growth = { copied: state === 'copying' ? growthOf(broker) : 0, written: growthOf(move.leader) }
      const limits = growth.copied > 0 && localBytes !== null && isCapped(move) ? await limitsOf(move, broker) : []
      const copied = sustainedRate(growth, limits)
      const gained = copied - growth.written
      const left = Math.max((totalBytes ?? 0) - (bytes ?? 0), 0)
      return {
        broker,
        state,
        bytes,
        totalBytes,
        bytesPerSecond: copied > 0 ? Math.round(copied) : null,
        secondsLeft: state === 'in sync' ? 0 : copied > 0 && gained > 0 ? Math.round(left / gained) : null
      }
    })
    const copies = await Promise.all(pending)
    return { ...move, copies, secondsLeft: longest(copies.map(({ secondsLeft }) => secondsLeft)) }
  })
  return Promise.all(progress)
}

const longest = (times: readonly (number | null)[]): number | null =>
  times.reduce((max, time) => (max === null || time === null ? null : Math.max(max, time)), 0)
