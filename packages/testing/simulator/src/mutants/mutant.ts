/**
 * A planted bug that tests whether the simulator can find it. It is a small change to the compiled code, applied while
 * a dedicated process loads that code. The production code has no knowledge of mutants.
 */
export interface Mutant {
  /** A unique kebab-case name that starts with the area of the code. */
  readonly name: string
  /** The name of the function, method, constant or field to change. It can be in any file of any package. */
  readonly in: string
  /** The compiled code to replace. It still matches if identifiers are renamed later (see plant.ts). */
  readonly find: string
  readonly replace: string
  readonly breaks: string
  /** The known bug that this mutant reintroduces, identified by its code in docs/reference/codes.md. */
  readonly bug?: string
  /** The codes of the invariants that may detect the bug, from docs/reference/codes.md. */
  readonly violates: readonly string[]
  /** Set if the bug affects only share groups. Every seed then uses share groups. */
  readonly queues?: true
  /** Set if the bug affects only tiered topics. Every seed then uses tiered storage. */
  readonly tier?: true
  /** Set if the simulator rarely triggers the bug. Otherwise the simulator must find it. */
  readonly outside?: Outside
}

/** Describes a bug that a test file must catch instead of the simulator. */
interface Outside {
  /** The test file that must fail when the bug is planted, relative to the project root. */
  readonly suite: string
  /** One sentence that explains why the simulator rarely finds the bug. */
  readonly why: string
}

/** Thrown if a mutant cannot be planted because the code has changed since it was written. */
export class MutantError extends Error {
  override readonly name = 'MutantError'
}
