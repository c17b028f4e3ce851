import type { Session } from '@gregor/admin'
import { deadLetterFault, jobOf, DeadLetterReader } from '@gregor/admin/queues'
import { count } from '@gregor/base/format'
import { ifAllowed } from '@gregor/client'
import { letterJson, lettersTable, type OpenedLetter } from './letter-text.ts'
import { SourceRecords } from './source-records.ts'
import type { Report } from '../../report.ts'

export interface DeadOptions {
  readonly all?: boolean
  readonly count: number
}

export async function listDead(session: Session, group: string, options: DeadOptions): Promise<Report> {
  const mailbox = await DeadLetterReader.open(session, group)
  const { topic } = mailbox
  const fault = await ifAllowed(deadLetterFault(session.cluster, group, topic))
  if (fault !== undefined) session.remark(`${fault.what}; ${fault.todo}`)
  const sources = new SourceRecords(session)
  const opened: OpenedLetter[] = []
  let total = 0
  for await (const letter of mailbox.letters({ withRedriven: options.all === true })) {
    if (++total > options.count) continue
    const source = letter.copy?.value == null ? await sources.at(letter.source) : undefined
    opened.push({ letter, job: jobOf(letter, source) })
  }
  opened.sort((a, b) => a.letter.diedMs - b.letter.diedMs)
  const letters = opened.map((one) => ({ ...letterJson(one), redriven: mailbox.wasRedriven(one.letter) }))
  const json = { group, topic, total, letters }
  if (total === 0)
    return { json, text: `Group ${group} has no ${options.all === true ? '' : 'pending '}dead letters in ${topic}.` }
  const noteOf = ({ letter }: OpenedLetter): string => (mailbox.wasRedriven(letter) ? 'sent again' : '')
  const lines = [lettersTable(opened, options.all === true ? noteOf : undefined)]
  lines.push(
    `${count(total, 'dead letter')} in ${topic}${total > opened.length ? `, of which ${opened.length} are listed; use --count to list more` : ''}.`
  )
  if (opened.some(({ letter }) => letter.copy === undefined))
    lines.push(
      'Some dead letters have no copy of their job, which is lost once retention deletes the original record. `gregor queue setup` enables copies.'
    )
  return { json, text: lines.join('\n') }
}
