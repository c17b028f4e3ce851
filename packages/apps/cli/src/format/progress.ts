import { countText, duration, plural } from '@gregor/base/format'

export interface Progress {
  readonly done: number
  readonly total: number | undefined
  readonly elapsedMs: number
}

const BAR_WIDTH = 24

/** For example `[######                  ]  25 %, 250,000 of 1,000,000 records, 50,000/s, 15.0 s left`. */
export function progressLine({ done, total, elapsedMs }: Progress): string {
  const perSecond = elapsedMs > 0 ? done / (elapsedMs / 1000) : 0
  const rate = `${countText(Math.round(perSecond))}/s`
  if (total === undefined || total <= 0) return `${plural(done, 'record')}, ${rate}`
  const share = Math.min(done / total, 1)
  const bar = '#'.repeat(Math.floor(share * BAR_WIDTH)).padEnd(BAR_WIDTH)
  const percent = `${Math.floor(share * 100)}`.padStart(3)
  const left = perSecond > 0 && share < 1 ? `, ${duration(((total - done) / perSecond) * 1000)} left` : ''
  return `[${bar}] ${percent} %, ${countText(done)} of ${plural(total, 'record')}, ${rate}${left}`
}
