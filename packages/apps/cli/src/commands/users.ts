import type { InputOf, Session } from '@gregor/admin'
import { addUser, listUsers, removeUser } from '@gregor/admin/users'
import { CommandError } from '../errors.ts'
import type { TerminalSession } from '../terminal-session.ts'
import { list as listText, table } from '../format/table.ts'
import type { Report } from '../report.ts'

export async function list(session: Session): Promise<Report> {
  const json = await listUsers.run(session, {})
  const rows = json.users.map(({ user, mechanisms }) => [user, listText(mechanisms.map(({ name }) => name))])
  const none = 'there are no SCRAM users; add one with `gregor users add NAME`'
  return { json, text: rows.length === 0 ? none : table(['user', 'mechanisms'], rows) }
}

type AddOptions = Pick<InputOf<typeof addUser>, 'mechanism' | 'iterations'>

export async function add(session: TerminalSession, user: string, options: AddOptions): Promise<Report> {
  const password = await session.secret(`password of ${user}: `)
  if (password === '') throw new CommandError('the password is empty: type it, or pass it on standard input')
  const json = await addUser.run(session, { ...options, user, password })
  return { json, text: `${json.user} can log in with ${json.mechanism}` }
}

export async function remove(session: Session, user: string): Promise<Report> {
  return { json: await removeUser.run(session, { user }), text: `removed: ${user}` }
}
