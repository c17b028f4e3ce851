import { count } from '@gregor/base/format'
import { canBeFollowed, changesCluster, positionOf, splitStatements, type Statement } from '@gregor/sql/client'
import { CommandError } from '../../errors.ts'
import { printableLines } from '../../format/printable-lines.ts'
import { withCaret } from './layouts.ts'
import { runStatement, type SqlContext } from './run-statement.ts'

interface ScriptOptions {
  /** The file name to show in error messages. */
  readonly file?: string | undefined
  /** Applies to the last statement, if it is a query. */
  readonly follow: boolean
  readonly signal: AbortSignal
}

/** Runs the statements in order. Throws a CommandError for the first one that fails or is cancelled. */
export async function runScript(context: SqlContext, script: string, options: ScriptOptions): Promise<void> {
  const statements = splitStatements(script)
  for (const [index, statement] of statements.entries()) {
    const left = statements.length - index - 1
    const follow = options.follow && left === 0 && canBeFollowed(statement)
    const outcome = await runStatement(context, statement.text, { follow, signal: options.signal })
    if (outcome === 'done') continue
    const skipped = left === 0 ? '' : `\n${count(left, 'later statement was', 'later statements were')} not run.`
    if (outcome === 'cancelled') {
      if (follow || (left === 0 && context.terminal.isOutputClosed())) return
      throw new CommandError(cancelledText(statement) + skipped)
    }
    const { line, before, after } = positionOf(script, statement, outcome)
    const lineText = script.trim().includes('\n') ? `line ${line}: ` : ''
    const where = options.file === undefined ? lineText : `${options.file}:${line}: `
    const caret = outcome.line === undefined ? '' : `\n${withCaret(before, after)}`
    throw new CommandError(where + printableLines(outcome.message) + caret + skipped)
  }
}

const cancelledText = (statement: Statement): string =>
  changesCluster(statement)
    ? 'The statement was interrupted, but it may have taken effect. Check with SHOW QUERIES.'
    : 'The query was cancelled.'
