import { listText } from '@gregor/base/format'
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

/** Formats a list as `a, b, c and 7 more`. */
export const abbreviatedList = (names: readonly (string | number)[]): string => listText(names, 3)
