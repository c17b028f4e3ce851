import type { DrawOptions } from '../run/draw.ts'

/** A worker's task, passed as JSON in its first argument. */
export interface MutantTask {
  /** The mutant to apply, or undefined to run the unmodified code. */
  readonly mutant: string | undefined
  readonly forced: DrawOptions
  readonly firstSeed: number
  readonly lastSeed: number
}

/** A message from a worker. It says that a seed has started, that a seed has failed, or that the worker cannot run. */
export type MutantProgress =
  | { readonly type: 'begins'; readonly seed: number }
  | { readonly type: 'failed'; readonly seed: number; readonly invariant: string; readonly message: string }
  | { readonly type: 'unusable'; readonly message: string }
