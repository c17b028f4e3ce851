import { MigrationRefused } from './refusal.ts'

/** What the checks have found. All of them run, so that one try shows everything that is to be done. */
export class Findings {
  /** What will be different, but stands not in the way. */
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

/** `a, b, c and 7 more` */
export function someOf(names: readonly (string | number)[]): string {
  const more = names.length - NAMES_MAX
  return names.slice(0, NAMES_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '')
}
