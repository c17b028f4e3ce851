import { count } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import type { DrainStatus } from '../brokers/drain-status.ts'
import type { MoveProgress } from '../moves/copies.ts'
import { type Check, type Finding, problem, remark, some } from './finding.ts'

/** Checks that partitions which move to other brokers get there, and that brokers can give their replicas away. */
export function checkMoves(moves: readonly MoveProgress[], drains: readonly DrainStatus[]): Check {
  const findings = [...held(moves), ...idle(moves), ...drains.flatMap(drainFinding)]
  const summary = moves.length === 0 ? 'no partition moves' : `${count(moves.length, 'partition')} on the way`
  return { name: 'moves', summary, findings }
}

/** Moves that wait for a broker. */
function held(moves: readonly MoveProgress[]): Finding[] {
  return byTarget(moves, ({ state }) => state === 'down').map(([broker, names]) =>
    problem(
      `${count(names.length, 'partition')} cannot move to broker ${broker}, which is down: ${some(names)}`,
      `start broker ${broker}, or end these moves with kafka-reassign-partitions.sh --cancel`
    )
  )
}

/** Brokers that get nothing, although they have more to copy. */
function idle(moves: readonly MoveProgress[]): Finding[] {
  const copies = moves.flatMap((move) => move.copies)
  const receives = (id: number): boolean =>
    copies.some(({ broker, bytesPerSecond }) => broker === id && bytesPerSecond !== null)
  return byTarget(moves, ({ state, bytes, totalBytes }) => state === 'copying' && (bytes ?? 0) < (totalBytes ?? 0))
    .filter(([broker]) => !receives(broker))
    .map(([broker, names]) =>
      remark(
        `broker ${broker} has copied nothing just now of ${some(names)}`,
        `run this again; if it persists, look at the log of broker ${broker}`
      )
    )
}

function byTarget(
  moves: readonly MoveProgress[],
  matches: (copy: MoveProgress['copies'][number]) => boolean
): [broker: number, names: string[]][] {
  const found = new Map<number, string[]>()
  for (const move of moves) {
    if (move.leader < 0) continue
    for (const copy of move.copies.filter(matches)) {
      found.set(copy.broker, [...(found.get(copy.broker) ?? []), partitionText(move)])
    }
  }
  return [...found]
}

function drainFinding({ broker, state, up, stuck }: DrainStatus): Finding[] {
  if (state === 'drained') {
    const next = `${up ? 'stop it and run' : 'run'} \`gregor brokers remove ${broker}\``
    return [remark(`broker ${broker} is drained`, `${next}, or \`gregor brokers undrain ${broker}\` to keep it`)]
  }
  if (stuck.length === 0) return []
  const examples = stuck.slice(0, 3).map(({ reason }) => reason)
  return [
    problem(
      `broker ${broker} cannot give away ${count(stuck.length, 'replica')}: ${examples.join('; ')}`,
      `\`gregor brokers drain ${broker}\` shows all of them, \`gregor brokers undrain ${broker}\` ends the drain`
    )
  ]
}
