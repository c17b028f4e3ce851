import { type BytesJson, type LetterJson, recordText } from '@gregor/admin/queues'
import { sizeText, time } from '@gregor/base/format'
import { table } from '../../format/table.ts'

const CHARACTERS_MAX = 50

export function lettersTable(letters: readonly LetterJson[], notes?: readonly string[]): string {
  const rows = letters.map(({ record, ...letter }, index) => {
    const content = record === null ? [null, '(gone)'] : [excerpt(record.key), excerpt(record.value)]
    const died = time(letter.diedMs)?.replace(/\.\d+Z$/, 'Z')
    return [recordText(letter), died, letter.tries, letter.reason, ...content, notes?.[index]]
  })
  return table(['record', 'died', 'tries', 'reason', 'key', 'value', ...(notes === undefined ? [] : ['note'])], rows)
}

function excerpt(data: BytesJson): string | null {
  if (data === null) return null
  if (typeof data !== 'string') return `(${sizeText(Buffer.byteLength(data.base64, 'base64'))}, not text)`
  const characters = Array.from(data.slice(0, 2 * (CHARACTERS_MAX + 1)))
  return characters.slice(0, CHARACTERS_MAX).join('') + (characters.length > CHARACTERS_MAX ? '…' : '')
}
