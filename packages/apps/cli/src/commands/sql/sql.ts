import { buffer } from 'node:stream/consumers'
import { InvalidInputError } from '@gregor/client'
import { canBeFollowed, splitStatements } from '@gregor/sql/client'
import type { TerminalSession } from '../../terminal-session.ts'
import { runPrompt } from './prompt.ts'
import { runScript } from './run-script.ts'
import { SqlClient } from './sql-client.ts'
import type { SqlTerminal } from './terminal.ts'

export interface SqlOptions {
  readonly file?: string
  readonly csv?: boolean
  readonly json?: boolean
  readonly follow?: boolean
  readonly dryRun?: boolean
}

export async function sql(
  terminal: SqlTerminal,
  session: TerminalSession,
  statements: string | undefined,
  { file, csv = false, json = false, follow = false, dryRun = false }: SqlOptions
): Promise<void> {
  if (statements !== undefined && file !== undefined)
    throw new InvalidInputError('give the statements either as an argument or with --file, not both')
  const format = json ? 'json' : csv ? 'csv' : 'table'
  const context = { session, terminal, client: new SqlClient(session, { isDryRun: dryRun }), format } as const
  if (statements === undefined && file === undefined && terminal.isInteractive) return runPrompt(context, follow)
  const path = file === '-' ? undefined : file
  const script = statements ?? new TextDecoder().decode(await buffer(session.input(path)))
  const last = splitStatements(script).at(-1)
  if (last === undefined) throw new InvalidInputError('there is no statement to run; try gregor sql "SHOW TABLES"')
  if (follow && !canBeFollowed(last))
    throw new InvalidInputError(`--follow needs a SELECT as the last statement, not ${last.verb}`)
  return runScript(context, script, { file: path, follow, signal: session.stopping })
}
