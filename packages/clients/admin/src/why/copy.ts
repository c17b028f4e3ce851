import { duration, sizeText } from '@gregor/base/format'

/** The growth rates of a lagging replica's log and the leader's log, in bytes per second. */
export interface Growth {
  readonly copied: number
  readonly written: number
}

export interface Copy {
  readonly ownBytes: number
  readonly leaderBytes: number
  readonly growth?: Growth | undefined
}

export function explainCopy({ ownBytes, leaderBytes, growth }: Copy): string {
  const sizes = `it is catching up: it has ${sizeText(ownBytes)} of the leader's ${sizeText(leaderBytes)}`
  if (growth === undefined) return sizes
  const rates = `it copies ${perSecond(growth.copied)}, and producers write ${perSecond(growth.written)}`
  const gain = growth.copied - growth.written
  const left = leaderBytes - ownBytes
  if (left <= 0) return sizes
  return `${sizes}; ${rates}: ${gain > 0 ? `about ${duration((1000 * left) / gain)} left` : 'at this rate it will never catch up'}`
}

export const fallsBehind = ({ ownBytes, leaderBytes, growth }: Copy): boolean =>
  growth !== undefined && leaderBytes > ownBytes && growth.copied <= growth.written

const perSecond = (rate: number): string => `${sizeText(Math.round(Math.max(0, rate)))}/s`
