import { MigrationRefused } from './refusal.ts'

/** Collects the results of all checks, so that a single run reports everything that needs fixing. */
export class Findings {
  /** Differences that the operator should know about, but that do not block the migration. */
  readonly notes: string[] = []
  readonly #obstacles: string[] = []

  note(sentence: string): void {
    this.notes.push(sentence)
  }

  obstacle(sentence: string): void {
    this.#obstacles.push(sentence)
  }

  refuseIfAny(): void {
    if (this.#obstacles.length > 0) throw new MigrationRefused(this.#obstacles)
  }
}

const NAMES_MAX = 3

/** Formats a list as `a, b, c and 7 more`. */
export function abbreviatedList(names: readonly (string | number)[]): string {
  const more = names.length - NAMES_MAX
  return names.slice(0, NAMES_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '')
}
