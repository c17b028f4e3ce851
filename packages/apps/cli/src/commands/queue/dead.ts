import type { Session } from '@gregor/admin'
import { listDeadLetters, recordText } from '@gregor/admin/queues'
import { count } from '@gregor/base/format'
import type { Report } from '../../report.ts'
import { lettersTable } from './letter-text.ts'

export interface DeadOptions {
  readonly all?: boolean
  readonly count: number
}

export async function listDead(session: Session, group: string, options: DeadOptions): Promise<Report> {
  const { fault, allHaveCopies, ...json } = await listDeadLetters.run(session, { ...options, group })
  const { topic, total, letters } = json
  if (fault !== undefined) session.remark(`${fault.what}; ${fault.todo}`)
  if (total === 0)
    return { json, text: `Group ${group} has no ${options.all === true ? '' : 'pending '}dead letters in ${topic}.` }
  const notes = letters.map(({ redriven }) => (redriven ? 'sent again' : ''))
  const lines = [lettersTable(letters, options.all === true ? notes : undefined)]
  lines.push(
    `${count(total, 'dead letter')} in ${topic}${total > letters.length ? `, of which ${letters.length} are listed; use --count to list more` : ''}.`
  )
  const abridged = letters.find(({ error }) => error !== null && /\n.*\n|.{100}/s.test(error))
  if (abridged !== undefined)
    lines.push(
      `To see the full text of an error, run a command such as \`gregor why ${recordText(abridged)} --group ${group}\`.`
    )
  if (!allHaveCopies)
    lines.push(
      'Some dead letters do not contain a copy of the original message. Those messages are lost once retention deletes the original records. Run `gregor queue setup` to enable copies.'
    )
  return { json, text: lines.join('\n') }
}
