import { groupBy } from '@gregor/base'
import { count } from '@gregor/base/format'
import type { TopicPartition } from '@gregor/client'
import type { DrainStatus } from '../brokers/drain-status.ts'
import type { Copy } from '../moves/copies.ts'
import { isLeaderless, STALE_METADATA } from './absence.ts'
import { brokerSubject, type CheckResult, notChecked, type Observation, partitionSubject } from './check.ts'
import type { Facts } from './facts.ts'

export function checkMoves(facts: Facts): CheckResult {
  if (facts.moves.value === undefined) return notChecked(facts.moves.failure)
  const { moves, drains } = facts.moves.value
  const copies = moves.flatMap((move) => (move.leader < 0 ? [] : move.copies.map((copy) => ({ ...move, ...copy }))))
  const ofTargets = Array.from(groupBy(copies, ({ broker }) => broker).values(), ofTarget)
  const summary = `${count(moves.length, 'reassignment')} in progress`
  const unknown = isLeaderless(facts) ? STALE_METADATA : undefined
  return { summary, observations: [...ofTargets, ...drains.map(ofDrain)], unknown }
}

/** Checks the new replicas on one broker. */
function ofTarget(own: readonly (Copy & TopicPartition)[]): Observation | false {
  const { broker } = own[0]!
  const blocked = own.filter(({ state }) => state === 'down')
  if (blocked.length > 0) {
    const title = `broker ${broker} is down, which blocks the reassignment of ${count(blocked.length, 'partition')}`
    const todo = `start broker ${broker}, or cancel the reassignment with kafka-reassign-partitions.sh --cancel`
    return {
      condition: 'move-blocked',
      key: broker,
      nodes: [broker],
      title,
      todo,
      subjects: blocked.map(partitionSubject)
    }
  }
  const unfinished = own.filter(
    ({ state, bytes, totalBytes }) => state === 'copying' && (bytes ?? 0) < (totalBytes ?? 0)
  )
  if (unfinished.length === 0 || own.some(({ bytesPerSecond }) => bytesPerSecond !== null)) return false
  const title = `broker ${broker} made no progress copying ${count(unfinished.length, 'partition')}`
  const todo = `if this persists, check broker ${broker}'s logs`
  return { condition: 'move-idle', key: broker, title, todo, subjects: unfinished.map(partitionSubject) }
}

function ofDrain({ broker, state, up, stuck }: DrainStatus): Observation | false {
  const common = { key: broker, subjects: [brokerSubject(broker)] }
  const undrain = `\`gregor brokers undrain ${broker}\``
  if (state === 'drained') {
    const todo = `${up ? 'stop it and run' : 'run'} \`gregor brokers remove ${broker}\`, or run ${undrain} to keep it`
    return { ...common, condition: 'broker-drained', title: `broker ${broker} is drained`, todo }
  }
  const title = `${count(stuck.length, 'replica')} cannot be moved off broker ${broker}`
  const reasons = stuck.slice(0, 3).map(({ reason }) => reason)
  const todo = `run \`gregor brokers drain ${broker}\` for the full list, or ${undrain} to cancel the drain`
  return stuck.length > 0 && { ...common, condition: 'drain-stuck', title, detail: reasons.join('; '), todo }
}
