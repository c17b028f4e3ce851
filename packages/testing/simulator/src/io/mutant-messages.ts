import type { DrawOptions } from '../run/draw.ts'

/** What a worker is to run: its first argument, as JSON. */
export interface MutantTask {
  /** Undefined = the code as it is. */
  readonly mutant: string | undefined
  /** What every seed runs with. */
  readonly forced: DrawOptions
  readonly firstSeed: number
  readonly lastSeed: number
}

/** What a worker tells: each seed before and after it runs, and what keeps it from running any. */
export type MutantProgress =
  | { readonly type: 'begins'; readonly seed: number }
  | { readonly type: 'passed'; readonly seed: number }
  | { readonly type: 'failed'; readonly seed: number; readonly invariant: string; readonly message: string }
  | { readonly type: 'unusable'; readonly message: string }
