import { isContinuousStatement } from '../continuous/statements/parse.ts'
import { isChange, Scanner } from '../continuous/statements/scanner.ts'
import { limitErrors } from '../query/limits.ts'
import { SqlError } from '../sql-error.ts'
import type { OutcomeHandlers } from './outcomes.ts'

const STORING_CALLS = ['sql.create', 'sql.replace']

/** Explains the timeout of a statement. Its process is killed then, so only the broker knows how far it got. */
export class StatementTimeout {
  readonly #sql: string
  #effect: string | undefined

  constructor(sql: string) {
    this.#sql = sql
  }

  /** Returns the same handlers, but notes whether they store a query's definition. */
  watching(handlers: OutcomeHandlers): OutcomeHandlers {
    const watched = STORING_CALLS.map((method): [string, OutcomeHandlers[string]] => [
      method,
      async (input) => {
        // A call that fails may have stored the definition too.
        this.#effect = 'The definition may have been stored. SHOW CREATE shows which one the query has.'
        const outcome = await handlers[method]!(input)
        if (outcome.ok)
          this.#effect = 'The definition was stored, and the query goes on with it. SHOW QUERIES shows its state.'
        return outcome
      }
    ])
    return { ...handlers, ...Object.fromEntries(watched) }
  }

  error(timeoutMs: number): SqlError {
    if (!isContinuousStatement(this.#sql)) return limitErrors.time(timeoutMs)
    const unseen = isQueryCreation(this.#sql)
      ? 'No query was created or replaced.'
      : 'It may have taken effect. Check that before you run it again.'
    const effect = isChange(this.#sql) ? ` ${this.#effect ?? unseen}` : ''
    return new SqlError(
      'limit',
      `The statement did not finish within ${timeoutMs / 1000} s.${effect} To allow more time, raise sql.query.timeout.ms.`
    )
  }
}

function isQueryCreation(sql: string): boolean {
  const scanner = new Scanner(sql)
  if (!scanner.accept('CREATE')) return false
  scanner.accept('OR', 'REPLACE')
  return !scanner.accept('TABLE')
}
