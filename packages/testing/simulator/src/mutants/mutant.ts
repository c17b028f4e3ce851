/**
 * A bug that is injected to test whether the simulator finds it. It is a small change to the compiled code. A dedicated
 * process applies the change as it loads the code, so the production code knows nothing about mutants.
 */
export interface Mutant {
  /** A unique kebab-case name that starts with the area of the code. */
  readonly name: string
  /** The name of the function, method, constant or field to change. It can be in any file of any package. */
  readonly in: string
  /** The compiled code to replace. The pattern still matches if identifiers are renamed later (see plant.ts). */
  readonly find: string
  readonly replace: string
  readonly breaks: string
  /** The known bug that this mutant reintroduces. The value is the bug's code in docs/reference/codes.md. */
  readonly bug?: string
  /** The invariants that may detect the bug. Their codes are listed in docs/reference/codes.md. */
  readonly violates: readonly string[]
  /** Set if the bug affects only share groups. Every seed then uses share groups. */
  readonly queues?: true
  /** Set if the bug affects only streams groups. Every seed then uses a streams group. */
  readonly streams?: true
  /** Set if the bug affects only tiered topics. Every seed then uses tiered storage. */
  readonly tier?: true
  /** Set if the bug affects only multi-site clusters. Every seed then runs a multi-site cluster. */
  readonly sites?: true
  /** Set if the bug needs a long absence or a removed file. Seeds then have both. */
  readonly absences?: true
  /** Set if the bug affects only links. Every seed then runs two clusters. */
  readonly links?: true
  /** Set if the simulator rarely triggers the bug. Otherwise, the simulator is required to find it. */
  readonly outside?: Outside
}

/** Describes a bug that must be caught by a test file instead of by the simulator. */
interface Outside {
  /** The test file that must fail when the bug is injected. Its path is relative to the project root. */
  readonly suite: string
  /** One sentence that explains why the simulator rarely finds the bug. */
  readonly why: string
}

/** Thrown if a mutant cannot be applied because the code that it modifies has changed. */
export class MutantError extends Error {
  override readonly name = 'MutantError'
}
