import { RecordError } from '@gregor/data'
import { OrderError } from '../../kit/index.ts'
import type { Database, RowSet, Table } from './database.ts'

type Step = { readonly set: RowSet } | { readonly table: Table }

/** Returns a test for the later steps that must not overtake this one, because they may change the same rows. */
function followersOf(step: Step): (later: Step) => boolean {
  const nameOf = (one: Step): string => JSON.stringify(('set' in one ? one.set.table : one.table).name)
  // Keys that differ only in case, accents or spaces may be equal in the database.
  const keysOf = ({ rows, key }: RowSet): string[] =>
    rows.map((row) =>
      key
        .map((at) =>
          row[at]
            ?.normalize('NFKD')
            .replaceAll(/[\p{Mark} ]/gu, '')
            .toUpperCase()
        )
        .join()
    )
  let keys: Set<string> | undefined
  return (later) => {
    if (nameOf(later) !== nameOf(step)) return false
    if (!('set' in step && 'set' in later) || String(step.set.key) !== String(later.set.key)) return true
    const own = (keys ??= new Set(keysOf(step.set)))
    return keysOf(later.set).some((key) => own.has(key))
  }
}

/**
 * Runs the steps of a transaction in an order that the target's foreign keys accept. Parents must be inserted before
 * their children but deleted after them, so a step that is refused is tried again after the others.
 */
export class StepOrder {
  readonly #database: Pick<Database, 'query' | 'deferConstraints'>
  /** Savepoints cost time, so they are used only once a foreign key has refused a step. */
  #hasForeignKeys = false

  constructor(database: Pick<Database, 'query' | 'deferConstraints'>) {
    this.#database = database
  }

  async run<Own extends Step>(steps: readonly Own[], run: (step: Own) => Promise<void>): Promise<void> {
    if (this.#hasForeignKeys && steps.length > 0) return this.#runInPasses(steps, run)
    try {
      for (const step of steps) await run(step)
    } catch (error) {
      this.#hasForeignKeys ||= error instanceof OrderError
      throw error
    }
  }

  async #runInPasses<Own extends Step>(steps: readonly Own[], run: (step: Own) => Promise<void>): Promise<void> {
    const database = this.#database
    await database.deferConstraints()
    for (let left = steps; left.length > 0;) {
      const postponed: Own[] = []
      const barriers: ((later: Step) => boolean)[] = []
      let refusal: RecordError | undefined
      for (const step of left) {
        if (!barriers.some((follows) => follows(step))) {
          await database.query('SAVEPOINT step')
          const error = await run(step).catch((failure: unknown) => {
            // After a step was postponed, a later one may collide with a row that should be gone.
            if (failure instanceof OrderError || (failure instanceof RecordError && refusal)) return failure
            throw failure
          })
          if (error !== undefined) await database.query('ROLLBACK TO SAVEPOINT step')
          await database.query('RELEASE SAVEPOINT step')
          if (error === undefined) continue
          refusal ??= error
        }
        postponed.push(step)
        barriers.push(followersOf(step))
      }
      if (postponed.length === left.length) throw refusal!
      left = postponed
    }
  }
}
