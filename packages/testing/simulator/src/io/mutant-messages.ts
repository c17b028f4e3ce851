import type { DrawOptions } from '../run/draw.ts'

/** A worker's task, passed as JSON in its first argument. */
export interface MutantTask {
  /** The mutant to plant, or undefined to run the unmodified code. */
  readonly mutant: string | undefined
  readonly forced: DrawOptions
  readonly firstSeed: number
  readonly lastSeed: number
}

/** Messages from a worker: the start of each seed, a failure, or an error that prevents it from running. */
export type MutantProgress =
  | { readonly type: 'begins'; readonly seed: number }
  | { readonly type: 'failed'; readonly seed: number; readonly invariant: string; readonly message: string }
  | { readonly type: 'unusable'; readonly message: string }
