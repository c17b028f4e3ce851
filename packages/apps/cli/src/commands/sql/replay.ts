import type { TerminalSession } from '../../terminal-session.ts'
import { quoted } from './quoted.ts'
import { sql } from './sql.ts'
import type { SqlTerminal } from './terminal.ts'

export function replay(
  terminal: SqlTerminal,
  session: TerminalSession,
  name: string,
  { discard = false, json = false }: { readonly discard?: boolean; readonly json?: boolean }
): Promise<void> {
  return sql(terminal, session, `${discard ? 'DISCARD REJECTED' : 'REPLAY'} ${quoted(name, '"')}`, { json })
}
