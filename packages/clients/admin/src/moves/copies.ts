import type { Session } from '../session.ts'
import { copySizes } from './copy-sizes.ts'
import { logSizes } from './log-sizes.ts'
import type { Move } from './moves.ts'

/** What else is known of a partition that moves. */
export interface MovingPartition extends Move {
  /** -1 = none. */
  readonly leader: number
  readonly isr: readonly number[]
}

/** A broker that gets a replica of a partition. */
export interface Copy {
  readonly broker: number
  readonly state: 'in sync' | 'copying' | 'down'
  /** Of how many bytes it has copied how many; null when a broker did not report them. */
  readonly bytes: number | null
  readonly totalBytes: number | null
  readonly bytesPerSecond: number | null
  /** Null = unknown, or never: producers write as much as it copies. */
  readonly secondsLeft: number | null
}

export interface MoveProgress extends MovingPartition {
  readonly copies: readonly Copy[]
  /** Until the slowest copy is complete; null = unknown. */
  readonly secondsLeft: number | null
}

/** How far moves are. That takes `watchMs`, to see how fast brokers copy, unless all copies are complete. */
export async function progressOf(
  session: Session,
  moves: readonly MovingPartition[],
  watchMs = 1000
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
  return moves.map((move) => {
    const copies = move.adding.map((broker): Copy => {
      const state = move.isr.includes(broker) ? 'in sync' : live.has(broker) ? 'copying' : 'down'
      const [bytes, localBytes] = [after(broker, move) ?? null, after(move.leader, move) ?? null]
      // The tier may have grown since the copy began.
      const totalBytes = localBytes && Math.min(Math.max(toCopy(move, localBytes), bytes ?? 0), localBytes)
      const growthOf = (id: number): number => ((after(id, move) ?? 0) - (before(id, move) ?? 0)) / seconds
      const copied = state === 'copying' ? growthOf(broker) : 0
      const gained = copied - growthOf(move.leader)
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
    return { ...move, copies, secondsLeft: longest(copies.map((copy) => copy.secondsLeft)) }
  })
}

const longest = (times: readonly (number | null)[]): number | null =>
  times.reduce((max, time) => (max === null || time === null ? null : Math.max(max, time)), 0)
