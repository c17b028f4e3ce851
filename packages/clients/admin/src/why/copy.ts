import { sizeText } from '@gregor/base'
import { duration } from '@gregor/base/format'

/** How fast the logs of a leader and of a replica that is behind grow, in bytes a second. */
export interface Growth {
  readonly copied: number
  readonly written: number
}

/** A replica that copies the log of its leader. */
export interface Copy {
  readonly ownBytes: number
  readonly leaderBytes: number
  /** Undefined = was not measured. */
  readonly growth?: Growth
}

/** How far a replica is, and how long the rest takes. */
export function explainCopy({ ownBytes, leaderBytes, growth }: Copy): string {
  const sizes = `it is catching up: its log has ${sizeText(ownBytes)}, the leader's ${sizeText(leaderBytes)}`
  if (growth === undefined) return sizes
  const rates = `it copies ${perSecond(growth.copied)}, and producers write ${perSecond(growth.written)}`
  const gain = growth.copied - growth.written
  const left = leaderBytes - ownBytes
  if (left <= 0) return sizes
  return `${sizes}; ${rates}: ${gain > 0 ? `about ${duration((1000 * left) / gain)} left` : 'so it comes no nearer'}`
}

/** Whether producers write faster than the replica copies. */
export const fallsBehind = ({ ownBytes, leaderBytes, growth }: Copy): boolean =>
  growth !== undefined && leaderBytes > ownBytes && growth.copied <= growth.written

const perSecond = (rate: number): string => `${sizeText(Math.round(Math.max(0, rate)))}/s`
