import { duration, sizeText } from '@gregor/base/format'
import { capOf, type CopyLimit, type Growth, sustainedRate } from '../moves/copy-limits.ts'

export interface Copy {
  readonly ownBytes: number
  readonly leaderBytes: number
  readonly growth?: Growth | undefined
  readonly limits?: readonly CopyLimit[] | undefined
}

export function explainCopy({ ownBytes, leaderBytes, growth, limits = [] }: Copy): string {
  const sizes = `it is catching up: it has ${sizeText(ownBytes)} of the leader's ${sizeText(leaderBytes)}`
  const left = leaderBytes - ownBytes
  if (growth === undefined || left <= 0) return sizes
  const throttles = limits.map(
    ({ key, broker, bytesPerSecond }) => `it is throttled to ${perSecond(bytesPerSecond)} by ${key} on broker ${broker}`
  )
  return [sizes, progressText(left, growth, limits), ...throttles].join('; ')
}

function progressText(left: number, growth: Growth, limits: readonly CopyLimit[]): string {
  if (bindingLimits({ growth, limits }).length > 0)
    return `producers write ${perSecond(growth.written)}, and its throttle is not above that rate, so it cannot catch up`
  // The sample can fall between two batches, so an empty sample does not prove that the replica is stuck.
  if (growth.copied <= 0) return 'it copied nothing during a short sample, so the remaining time is unknown'
  const copied = sustainedRate(growth, limits)
  const gain = copied - growth.written
  const outlook =
    gain > 0 ? `about ${duration((1000 * left) / gain)} left` : 'it did not gain on the leader during a short sample'
  return `it copies ${perSecond(copied)}, and producers write ${perSecond(growth.written)}: ${outlook}`
}

/** Returns the limits that prevent the replica from catching up at the current write rate. */
export const bindingLimits = ({ growth, limits = [] }: Pick<Copy, 'growth' | 'limits'>): CopyLimit[] =>
  limits.filter((limit) => growth !== undefined && capOf(limit, growth.written) <= growth.written)

const perSecond = (rate: number): string => `${sizeText(Math.round(Math.max(0, rate)))}/s`
