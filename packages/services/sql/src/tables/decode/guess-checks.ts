import { asDouble, DOUBLE_DIGITS } from '../inferred/numbers.ts'
import type { FieldMapping } from '../table.ts'
import { type JsonCursor, QUOTE, startsNumber } from './json-cursor.ts'
import { hasNanos, isTimestamp } from './times.ts'

/**
 * Looks at the value from `start` to the cursor, after a column with an inferred type has tried to read it. Returns
 * whether the value is accepted, and sets the cursor's `isMisfit` if another type might suit it better.
 */
export type GuessCheck = (cursor: JsonCursor, start: number, isRead: boolean) => boolean

/** Returns undefined if it is enough to know whether the column has read the value. */
export function guessCheckOf(type: string, guess: FieldMapping['guess'], isKept: boolean): GuessCheck | undefined {
  if (!isKept) return unusedCheckOf(type, guess)
  if (guess === 'no-value') return noting(() => true)
  if (guess === 'no-members') return noting(({ at }, start) => at - start > '{}'.length)
  if (guess === 'no-nanos') return noting(({ bytes, at }, start) => hasNanos(bytes, start + 1, at - 1))
  return type === 'DOUBLE' ? checkDouble : undefined
}

const noting =
  (isMisfit: (cursor: JsonCursor, start: number) => boolean): GuessCheck =>
  (cursor, start, isRead) => {
    if (isMisfit(cursor, start)) cursor.isMisfit = true
    return isRead
  }

/** A value that a wider column would hold is not bad, and there is no need to widen a column that nothing reads. */
function unusedCheckOf(type: string, guess: FieldMapping['guess']): GuessCheck | undefined {
  if (guess === 'no-value') return () => true
  if (type === 'TIMESTAMP_NS')
    return ({ bytes, at }, start, isRead) => isRead || isTimestamp(bytes.toString('latin1', start + 1, at - 1))
  if (!/^(?:BIGINT|HUGEINT|DECIMAL)/.test(type)) return undefined
  return ({ bytes }, start, isRead) => isRead || startsNumber(bytes[start]!)
}

const checkDouble: GuessCheck = (cursor, start, isRead) => {
  if (!isRead || cursor.bytes[start] === QUOTE || cursor.digits <= DOUBLE_DIGITS) return isRead
  const form = asDouble(cursor.bytes.toString('latin1', start, cursor.at))
  if (form !== 'same') cursor.isMisfit = true
  return form !== 'rounded'
}
