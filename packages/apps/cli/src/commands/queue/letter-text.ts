import { type BytesJson, errorSummary, type LetterJson, recordText } from '@gregor/admin/queues'
import { sizeText, time } from '@gregor/base/format'
import { table } from '../../format/table.ts'

const CHARACTERS_MAX = 50
const ERROR_CHARACTERS_MAX = 120

export function lettersTable(letters: readonly LetterJson[], notes?: readonly string[]): string {
  const hasErrors = letters.some(({ error }) => error !== null)
  const rows = letters.map(({ record, ...letter }, index) => {
    const content = record === null ? [null, '(gone)'] : [excerpt(record.key), excerpt(record.value)]
    const died = time(letter.diedMs)?.replace(/\.\d+Z$/, 'Z')
    const error = hasErrors ? [excerpt(letter.error && errorSummary(letter.error), ERROR_CHARACTERS_MAX)] : []
    return [recordText(letter), died, letter.tries, letter.reason, ...content, ...error, notes?.[index]]
  })
  const optional = [...(hasErrors ? ['error'] : []), ...(notes === undefined ? [] : ['note'])]
  return table(['record', 'died', 'tries', 'reason', 'key', 'value', ...optional], rows)
}

function excerpt(data: BytesJson, lengthMax = CHARACTERS_MAX): string | null {
  if (data === null) return null
  if (typeof data !== 'string') return `(${sizeText(Buffer.byteLength(data.base64, 'base64'))}, not text)`
  const characters = Array.from(data.slice(0, 2 * (lengthMax + 1)))
  return characters.slice(0, lengthMax).join('') + (characters.length > lengthMax ? '…' : '')
}
