import type { Session } from '@gregor/admin'
import { letterJson, redriveLetters, type RedriveTotals, timeNotes } from '@gregor/admin/queues'
import { count } from '@gregor/base/format'
import type { Report } from '../../report.ts'
import { lettersTable } from './letter-text.ts'

export interface RedriveOptions {
  readonly count?: number
  readonly execute?: boolean
}

export async function redrive(
  session: Session,
  group: string,
  records: readonly string[],
  options: RedriveOptions
): Promise<Report> {
  const totals = await redriveLetters(session, { ...options, group, records })
  const { topic, sent, gone, twice, sentBefore, aborted, refused, shown } = totals
  const executed = options.execute === true
  const letters = shown.map((one) => ({ ...letterJson(one.letter, one.message), skipped: one.skipped ?? null }))
  const topics = [...totals.topics]
  return {
    json: { group, topic, executed, jobs: sent, gone, twice, sentBefore, aborted, refused, topics, letters },
    text:
      shown.length === 0
        ? `Group ${group} has no pending dead letters in ${topic}.`
        : totalsText(totals, { executed, nowMs: session.clock.wallMs() }),
    healthy: refused === 0 && (records.length === 0 || gone + aborted === 0)
  }
}

const skipNotes = {
  gone: 'skipped',
  twice: 'skipped: duplicate dead letter',
  sentBefore: 'skipped: sent by an earlier run',
  aborted: 'skipped: aborted transaction',
  refused: 'refused'
}

function totalsText(
  totals: RedriveTotals,
  { executed, nowMs }: { readonly executed: boolean; readonly nowMs: number }
): string {
  const { sent, gone, twice, sentBefore, aborted, refused, topics, shown } = totals
  const more = sent + gone + twice + sentBefore + aborted + refused - shown.length
  const noteOf = ({ message, skipped, retentionMs }: RedriveTotals['shown'][number]): string => {
    if (skipped !== undefined) return skipNotes[skipped]
    return [...(message!.from === 'copy' ? ['from the copy'] : []), ...timeNotes(message!, nowMs, retentionMs)].join(
      ', '
    )
  }
  const to = [...topics].join(', ')
  return [
    lettersTable(
      shown.map(({ letter, message }) => letterJson(letter, message)),
      shown.some((one) => noteOf(one) !== '') ? shown.map(noteOf) : undefined
    ),
    more > 0 && `… and ${more} more`,
    sent > 0 &&
      `${count(sent, 'message')} ${executed ? 'sent' : 'would be sent'} to ${to} again. Every group that reads ${to} gets ${sent === 1 ? 'it' : 'them'}.`,
    gone > 0 &&
      `${count(gone, 'message')} cannot be sent: the original record was deleted, and the dead letter does not contain a copy.`,
    aborted > 0 && `${count(aborted, 'message')} skipped, because the producer aborted the transaction.`,
    sentBefore > 0 && `${count(sentBefore, 'message')} already sent by an earlier run.`,
    refused > 0 &&
      `${count(refused, 'message')} not sent: ${totals.rejection}. The next run will retry. If a message is too large, first raise the topic's max.message.bytes.`,
    !executed && 'Nothing was changed: add --execute to send.'
  ]
    .filter((line) => line !== false)
    .join('\n')
}
