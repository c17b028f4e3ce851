/**
 * A planted bug, to find out whether the simulator finds it: one small change of the compiled code, which is applied
 * while a process that was started for it loads the code. The product itself knows nothing of mutants.
 */
export interface Mutant {
  /** Unique; in kebab-case, the package's area first. */
  readonly name: string
  /** The function, method, constant or field that gets the bug, in whatever file of whatever package it is. */
  readonly in: string
  /** What is replaced there, as the compiler writes it. The names in it may have changed since: see plant.ts. */
  readonly find: string
  readonly replace: string
  /** What is wrong then, in one sentence. */
  readonly breaks: string
  /** The known bug that it plants again, by its code in docs/reference/codes.md. */
  readonly bug?: string
  /** The invariants that may show it, by their codes in docs/reference/codes.md. */
  readonly violates: readonly string[]
  /** Only share groups meet it: every seed runs with them. */
  readonly queues?: true
  /** Only tiered topics meet it: every seed runs with a bucket. */
  readonly tier?: true
  /** Set when the simulator hardly ever meets it. Undefined = the simulator must find it. */
  readonly outside?: Outside
}

/** A bug that the simulator leaves to a test file. */
interface Outside {
  /** The file that must fail with the bug in the code of its package, from the project's root on. */
  readonly suite: string
  /** What it would take for the simulator to find it, in one sentence. */
  readonly why: string
}

/** The mutant cannot be planted: the code has changed since it was written. */
export class MutantError extends Error {
  override readonly name = 'MutantError'
}
