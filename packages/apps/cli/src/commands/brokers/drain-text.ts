import type { DrainStatus, StuckReplica } from '@gregor/admin/brokers'
import { sizeText } from '@gregor/base'
import { count, duration } from '@gregor/base/format'

/** How fast a drain is. */
export interface DrainRate {
  /** Null while nothing is copied, or it is not known yet. */
  readonly bytesPerSecond: number | null
  readonly secondsLeft: number | null
}

/** `Broker 3: 120 replicas left (1.2 GiB), 45.0 MiB/s, 4 min 30 s left`; one line that is replaced by the next. */
export function drainLine(status: DrainStatus, { bytesPerSecond, secondsLeft }: DrainRate): string {
  const parts = [
    `Broker ${status.broker}: ${count(status.replicas, 'replica')} left (${sizeText(status.bytes)})`,
    bytesPerSecond === null ? undefined : `${sizeText(bytesPerSecond)}/s`,
    secondsLeft === null ? undefined : `${duration(secondsLeft * 1000)} left`,
    status.stuck.length === 0 ? undefined : `${status.stuck.length} stuck`
  ]
  return parts.filter((part) => part !== undefined).join(', ')
}

/** The state of a drain in sentences, with what to do next. */
export function drainText(status: DrainStatus): string {
  const { broker, state, up, replicas, moving, stuck } = status
  if (state === 'drained') {
    const stop = up ? 'stop it now, then ' : ''
    return `Broker ${broker} has no replicas any more: ${stop}run \`gregor brokers remove ${broker}\`.`
  }
  const left = `${count(replicas, 'replica')} (${sizeText(status.bytes)})`
  if (state === 'not draining') return `Broker ${broker} keeps its ${left}: its drain was stopped.`
  const now = moving > 0 ? `${moving} of them move now.` : stuck.length < replicas ? 'Moves begin within seconds.' : ''
  return [`Broker ${broker} has ${left} to give away. ${now}`.trimEnd(), ...stuckText(stuck)].join('\n')
}

const REASONS_MAX = 20

/** A line for each replica that cannot leave. */
export function stuckText(stuck: readonly StuckReplica[]): string[] {
  if (stuck.length === 0) return []
  const more = stuck.length - REASONS_MAX
  return [
    `${count(stuck.length, 'replica')} cannot leave now:`,
    ...stuck.slice(0, REASONS_MAX).map(({ reason }) => `- ${reason}`),
    ...(more > 0 ? [`- and ${more} more`] : [])
  ]
}
