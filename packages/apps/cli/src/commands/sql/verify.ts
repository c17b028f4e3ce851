import { InvalidInputError } from '@gregor/client'
import { type Column, isSound, type QuerySummary, type Row } from '@gregor/sql/client'
import { CommandError } from '../../errors.ts'
import { printableLines } from '../../format/printable-lines.ts'
import type { Report } from '../../report.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { tableLayout } from './layouts.ts'
import { SqlClient } from './sql-client.ts'

interface VerifyOptions {
  readonly repair?: boolean
  readonly acceptLoss?: boolean
}

export async function verify(
  session: TerminalSession,
  name: string,
  { repair = false, acceptLoss = false }: VerifyOptions
): Promise<Report> {
  if (acceptLoss && !repair) throw new InvalidInputError('--accept-loss needs --repair')
  const statement = `VERIFY "${name.replaceAll('"', '""')}"${repair ? ' REPAIR' : ''}${acceptLoss ? ' ACCEPT LOSS' : ''}`
  const rows: Row[] = []
  let columns: readonly Column[] = []
  let end: QuerySummary | undefined
  for await (const replies of new SqlClient(session).run(statement, { signal: session.stopping })) {
    for (const reply of replies) {
      if ('error' in reply) throw new CommandError(printableLines(reply.error.message))
      if ('columns' in reply) columns = reply.columns
      else if ('row' in reply) rows.push(reply.row)
      else if ('end' in reply) end = reply.end
    }
  }
  const { verdict, differences, rejectedRecords, message = '', warnings } = end!
  const layout = tableLayout(columns)
  const table = rows.length === 0 ? '' : `${layout.add(rows)}${layout.flush()}\n`
  const examples = rows.map((row) => Object.fromEntries(columns.map(({ name }, at) => [name, JSON.parse(row[at]!)])))
  return {
    json: { name, verdict, ...differences, rejectedRecords, examples, message, warnings },
    text: table + printableLines([message, ...warnings.map((warning) => `warning: ${warning}`)].join('\n')),
    healthy: isSound(end!)
  }
}
