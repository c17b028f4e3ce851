export type SessionSettings = Readonly<Record<string, string>>

interface QueryResult {
  readonly rows: (string | null)[][]
  readonly count: number
}

export type Query = (sql: string, values?: readonly unknown[]) => Promise<QueryResult>

/** A connection whose settings hold for every statement. */
export interface SettledConnection {
  readonly query: Query
  /** Adds settings, such as `{ TimeZone: 'UTC' }`. Call it between transactions. */
  readonly set: (settings: SessionSettings) => Promise<void>
}

const BEGIN = /^\s*((?:BEGIN|START TRANSACTION)\b[^;]*);?(.*)$/is
const HOLD = /^DECLARE [\w ]+ WITH HOLD /
const PIN = 'BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0'
const TEMPORARY = /^CREATE TEMPORARY /
const END = /^\s*(?:COMMIT|ROLLBACK(?!\s+TO\b))\b/i

/** This form has the same meaning for both values of `standard_conforming_strings`. */
const literal = (text: string): string => `E'${text.replaceAll(/['\\]/g, '$&$&')}'`

/** Unlike `set_config`, SET does not fix the transaction's snapshot. But it would read a search path as one name. */
const statementsOf = (settings: SessionSettings, isLocal: boolean): string =>
  Object.entries(settings)
    .map(([name, value]) =>
      name === 'search_path'
        ? `SELECT set_config('${name}', ${literal(value)}, ${isLocal})`
        : `SET ${isLocal ? 'LOCAL ' : ''}${name} = ${literal(value)}`
    )
    .join('; ')

export const ownSession = (query: Query): SettledConnection => ({
  query,
  set: async (settings) => void (await query(statementsOf(settings, false)))
})

/**
 * A pooler may give each transaction another session, which it shares with other applications. Session settings would
 * be missing here and would leak there, so every statement runs in a transaction that has local settings.
 */
export function pooledSession(query: Query): SettledConnection {
  let settings: SessionSettings = {}
  let isInTransaction = false
  let holdsCursor = false
  let holdsTable = false
  let isPinned = false
  let previous: Promise<unknown> = Promise.resolve()
  const begin = (statement: string) => {
    const isolation = /ISOLATION/i.test(statement) ? '' : ' ISOLATION LEVEL READ COMMITTED'
    const unpin = isPinned ? 'COMMIT; ' : ''
    isPinned = false
    return query(`${unpin}${statement}${isolation}; ${statementsOf(settings, true)}`)
  }
  // Held cursors and temporary tables belong to the session, so an empty transaction keeps that session. A pooler
  // discards the session of a client that leaves during a transaction.
  const end = async (statement: string) => {
    const pins = holdsCursor || holdsTable
    isInTransaction = isPinned = false
    const result = await query(pins ? `${statement}; ${PIN}` : statement)
    isPinned = pins
    return result
  }
  const run: Query = async (sql, values) => {
    // A commit that fails also ends the transaction that would have kept the session.
    if (holdsTable && !isPinned && !isInTransaction)
      throw new Error("The connection pooler has taken back the session with the connector's temporary table.")
    if (END.test(sql)) return end(sql)
    holdsTable ||= TEMPORARY.test(sql)
    if (HOLD.test(sql)) holdsCursor = true
    else if (sql.startsWith('CLOSE ')) holdsCursor = false
    if (isInTransaction) return query(sql, values)
    const [, opening, rest = ''] = BEGIN.exec(sql) ?? []
    if (opening !== undefined) {
      isInTransaction = true
      const result = await begin(opening)
      return rest.trim() === '' ? result : query(rest, values)
    }
    try {
      await begin('BEGIN')
      const result = await query(sql, values)
      await end('COMMIT')
      return result
    } catch (error) {
      await end('ROLLBACK').catch(() => {})
      throw error
    }
  }
  const inTurn: Query = (sql, values) => {
    const result = previous.then(() => run(sql, values))
    previous = result.catch(() => {})
    return result
  }
  return {
    query: inTurn,
    async set(more) {
      settings = { ...settings, ...more }
      // This fails early if a value is invalid, or if the pooler allows no transactions.
      await inTurn('SELECT')
    }
  }
}
