import { sizeText } from '@gregor/base/format'
import { isJsonObject, parseJson, printJson, RecordError } from '@gregor/data'
import type { FailedRow } from './failed-rows.ts'
import { PackedRows, type PackedRow, textOf } from './packed-rows.ts'
import type { Encode } from './stored-form.ts'

const MEMBER_LENGTH_MAX = 1000

export interface OutputLimits {
  readonly rowBytesMax: number
  /** Set if the values are stored as Avro, which cannot hold every value and may be larger than the JSON. */
  readonly encode?: Encode | undefined
}

/** Separates the rows that the output topic cannot take. If `deletes` is set, a tombstone takes the place of each. */
export function splitUnwritable(
  rows: PackedRows,
  { rowBytesMax, encode }: OutputLimits,
  { deletes }: { readonly deletes: boolean }
): { rows: PackedRows; failed: FailedRow[] } {
  if (encode === undefined && rows.bytesMax <= rowBytesMax) return { rows, failed: [] }
  const kept: PackedRow[] = []
  const failed: FailedRow[] = []
  rows.forEach((row) => {
    const { key, value } = row
    const keyBytes = key?.length ?? 0
    const fail = (cause: FailedRow['cause'], message: string): void => {
      if (value !== null) failed.push({ key, value, cause, message })
      // A key that is too large has never been written.
      if (deletes && keyBytes <= rowBytesMax) kept.push({ ...row, value: null })
    }
    try {
      const stored = value && encode?.(value)
      const bytes = keyBytes + ((stored ?? value)?.length ?? 0)
      if (bytes <= rowBytesMax) kept.push(stored ? { ...row, stored } : row)
      else
        fail(
          'too-large',
          `a row of the result has ${sizeText(bytes)}, which is more than max.message.bytes of the output topic allows`
        )
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      fail('expression', error.message)
    }
  })
  return { rows: PackedRows.of(kept), failed }
}

/** Leaves out the long members of a JSON object. The others say which row it is. */
export function shortMembersOf(json: Uint8Array): Buffer {
  const row = parseJson(textOf(json))
  const members = row.ok && isJsonObject(row.value) ? [...row.value] : []
  return Buffer.from(printJson(new Map(members.filter(([, value]) => printJson(value).length <= MEMBER_LENGTH_MAX))))
}
