import type { DrainStatus, StuckReplica } from '@gregor/admin/brokers'
import { count, duration, sizeText } from '@gregor/base/format'
import { bullets } from '../../format/table.ts'

export interface DrainRate {
  /** Null if nothing is being copied, or if the rate is not known yet. */
  readonly bytesPerSecond: number | null
  readonly secondsLeft: number | null
}

/** Formats the progress line, for example `Broker 3: 120 replicas left (1.2 GiB), 45.0 MiB/s, 4 min 30 s left`. */
export function drainLine(status: DrainStatus, { bytesPerSecond, secondsLeft }: DrainRate): string {
  const parts = [
    `Broker ${status.broker}: ${count(status.replicas, 'replica')} left (${sizeText(status.bytes)})`,
    bytesPerSecond === null ? undefined : `${sizeText(bytesPerSecond)}/s`,
    secondsLeft === null ? undefined : `${duration(secondsLeft * 1000)} left`,
    status.stuck.length === 0 ? undefined : `${status.stuck.length} stuck`
  ]
  return parts.filter((part) => part !== undefined).join(', ')
}

export function drainText(status: DrainStatus): string {
  const { broker, state, up, replicas, moving, stuck } = status
  if (state === 'drained') {
    const stop = up ? 'stop it now, then ' : ''
    return `Broker ${broker} has no replicas left: ${stop}run \`gregor brokers remove ${broker}\`.`
  }
  const left = `${count(replicas, 'replica')} (${sizeText(status.bytes)})`
  if (state === 'not draining') return `Broker ${broker} still has ${left}, because its drain was stopped.`
  const now =
    moving > 0 ? `Moving ${moving} of them now.` : stuck.length < replicas ? 'Moves will start within seconds.' : ''
  return [`Broker ${broker} has ${left} left to move. ${now}`.trimEnd(), ...stuckText(stuck)].join('\n')
}

export function stuckText(stuck: readonly StuckReplica[]): string[] {
  if (stuck.length === 0) return []
  return [`${count(stuck.length, 'replica')} cannot be moved now:`, ...bullets(stuck.map(({ reason }) => reason))]
}
