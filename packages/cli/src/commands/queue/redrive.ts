import { crc32c } from '@gregor/protocol'
import { CommandError } from '../../faults.ts'
import { count } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import type { Session } from '../../session.ts'
import { letterJson, lettersTable, type OpenedLetter } from './letter-text.ts'
import { type DeadLetter, hasExpired, type Job, jobOf } from './letters.ts'
import { Mailbox } from './mailbox.ts'
import { recordText } from './queue.ts'
import { Resender } from './resender.ts'
import { SourceRecords } from './source-records.ts'

export interface RedriveOptions {
  readonly count?: number
  readonly execute?: boolean
}

/** A letter, and why it is passed over if it is. */
interface Planned extends OpenedLetter {
  readonly skipped: 'gone' | 'twice' | undefined
}

interface Sums {
  sent: number
  gone: number
  twice: number
  readonly topics: Set<string>
  readonly shown: Planned[]
}

/** So many letters are sent before they are marked. They are sent again if the command is killed in between. */
const lotMax = { letters: 500, bytes: 8 << 20 }
const shownMax = 20

/** `gregor queue redrive GROUP`. */
export async function redrive(session: Session, group: string, options: RedriveOptions): Promise<Report> {
  const mailbox = await Mailbox.open(session, group)
  const sources = new SourceRecords(session)
  const executed = options.execute === true
  const sender = new Resender(session, sources)
  const sums: Sums = { sent: 0, gone: 0, twice: 0, topics: new Set(), shown: [] }
  try {
    for await (const lot of lotsOf(plan(mailbox, sources, options.count ?? Infinity))) {
      if (session.stopping.aborted) break
      if (executed && sums.shown.length === 0) await mailbox.checkMarking()
      if (executed) await sender.send(lot.filter(({ skipped }) => skipped === undefined))
      add(sums, lot)
      if (executed) await mailbox.markRedriven(lot.map(({ letter }) => letter))
    }
  } catch (error) {
    if (!(error instanceof CommandError) || !executed || sums.sent === 0) throw error
    throw new CommandError(`${error.message} (${count(sums.sent, 'job')} had been sent again by then)`, {
      cause: error
    })
  }
  const { sent, gone, twice, topics, shown } = sums
  const letters = shown.map((one) => ({ ...letterJson(one), skipped: one.skipped ?? null }))
  return {
    json: { group, topic: mailbox.topic, executed, jobs: sent, gone, twice, topics: [...topics], letters },
    text:
      shown.length === 0
        ? `Group ${group} has no dead letters that wait in ${mailbox.topic}.`
        : sumsText(sums, { executed, nowMs: session.clock.wallMs() })
  }
}

async function* plan(mailbox: Mailbox, sources: SourceRecords, jobsMax: number): AsyncGenerator<Planned> {
  // A broker that fails while it writes a letter may write it twice.
  const seen = new Set<string>()
  for await (const letter of mailbox.letters({ withRedriven: false })) {
    const job = jobOf(letter, await sources.at(letter.source))
    const name = nameOf(letter, job)
    const isTwice = seen.has(name)
    if (!isTwice && seen.size >= jobsMax) return
    if (job !== undefined) seen.add(name)
    yield { letter, job, skipped: isTwice ? 'twice' : job === undefined ? 'gone' : undefined }
  }
}

/** Two jobs can have died at one offset, if their topic was deleted and made again. */
const nameOf = ({ source }: DeadLetter, job: Job | undefined): string =>
  [recordText(source), ...[job?.key, job?.value].map((bytes) => bytes && crc32c(bytes))].join()

async function* lotsOf(planned: AsyncIterable<Planned>): AsyncGenerator<Planned[]> {
  let lot: Planned[] = []
  let bytes = 0
  for await (const one of planned) {
    lot.push(one)
    bytes += one.job?.value?.length ?? 0
    if (lot.length < lotMax.letters && bytes < lotMax.bytes) continue
    yield lot
    lot = []
    bytes = 0
  }
  if (lot.length > 0) yield lot
}

function add(sums: Sums, lot: readonly Planned[]): void {
  for (const one of lot) {
    sums[one.skipped ?? 'sent']++
    if (one.skipped === undefined) sums.topics.add(one.letter.source.topic)
    if (sums.shown.length < shownMax) sums.shown.push(one)
  }
}

function sumsText(sums: Sums, { executed, nowMs }: { readonly executed: boolean; readonly nowMs: number }): string {
  const { sent, gone, twice, topics, shown } = sums
  const more = sent + gone + twice - shown.length
  const noteOf = ({ job, skipped }: Planned): string => {
    if (skipped !== undefined) return skipped === 'gone' ? 'skipped' : 'skipped: its second letter'
    return [job!.from === 'copy' ? 'from the copy' : '', hasExpired(job!, nowMs) ? 'without its expires-at' : '']
      .filter(Boolean)
      .join(', ')
  }
  const to = [...topics].join(', ')
  return [
    lettersTable(shown, shown.some((one) => noteOf(one) !== '') ? noteOf : undefined),
    more > 0 && `… and ${more} more`,
    sent > 0 &&
      `${count(sent, 'job')} ${executed ? 'sent' : 'would be sent'} to ${to} again. Every group that reads ${to} gets ${sent === 1 ? 'it' : 'them'}.`,
    gone > 0 && `${count(gone, 'job')} cannot be sent: the record is deleted, and the letter has no copy.`,
    !executed && 'Nothing was changed: add --execute to send.'
  ]
    .filter((line) => line !== false)
    .join('\n')
}
