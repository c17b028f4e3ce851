import type { DrawOptions } from '../run/draw.ts'
import type { RunReport } from '../run/report.ts'

export interface SeedTask extends DrawOptions {
  readonly seed: number
}

export interface SeedResult extends Omit<RunReport, 'notes' | 'faults' | 'counts'> {
  readonly faults: Readonly<Record<string, number>>
  readonly counts: Readonly<Record<string, number>>
}
