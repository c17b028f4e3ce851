import { isUtf8 } from 'node:buffer'
import { sizeText } from '@gregor/base'
import { type DeadLetter, type FoundJob, recordText } from '@gregor/admin/queues'
import { time } from '@gregor/base/format'
import { headersJson, jsonOf } from '../consume/print-record.ts'
import { table } from '../../format/table.ts'

export interface OpenedLetter {
  readonly letter: DeadLetter
  /** Undefined if the dead letter has no copy and the original record was deleted. */
  readonly job: FoundJob | undefined
}

const CHARACTERS_MAX = 50

/** If `noteOf` is given, the table gets an extra column. */
export function lettersTable<Opened extends OpenedLetter>(
  opened: readonly Opened[],
  noteOf?: (one: Opened) => string
): string {
  const rows = opened.map((one) => {
    const { letter, job } = one
    const content = job === undefined ? [null, '(gone)'] : [excerpt(job.key), excerpt(job.value)]
    const died = time(letter.diedMs)?.replace(/\.\d+Z$/, 'Z')
    return [recordText(letter.source), died, letter.tries, letter.reason, ...content, noteOf?.(one)]
  })
  return table(['record', 'died', 'tries', 'reason', 'key', 'value', ...(noteOf === undefined ? [] : ['note'])], rows)
}

function excerpt(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  if (!isUtf8(bytes)) return `(${sizeText(bytes.length)}, not text)`
  const characters = Array.from(bytes.toString('utf8', 0, 4 * (CHARACTERS_MAX + 1)))
  return characters.slice(0, CHARACTERS_MAX).join('') + (characters.length > CHARACTERS_MAX ? '…' : '')
}

/** `record` has the format that `gregor queue send --lines json` accepts. */
export function letterJson({ letter, job }: OpenedLetter): object {
  const { source, diedMs, tries, reason, place } = letter
  return {
    ...source,
    diedMs,
    tries,
    reason,
    letter: place,
    foundIn: job?.from ?? null,
    record:
      job === undefined ? null : { key: jsonOf(job.key), value: jsonOf(job.value), headers: headersJson(job.headers) }
  }
}
