import type { Position } from '../../formats/read/reader.ts'
import type { SourceOffset } from '../../kit/index.ts'
import type { FileVersion } from '../../transports/index.ts'

/**
 * How far one version of a file has been read. A `failed` file was reported as a bad record, and is skipped until it
 * changes.
 */
export interface Progress extends FileVersion, Position {
  readonly state: 'reading' | 'done' | 'failed'
  /**
   * The CRC-32 of a finished binary file that stays in the directory. If the modification time changes, this shows
   * whether the content has changed too.
   */
  readonly fileChecksum?: number
  /** 1 if this version has stayed the same for `file.quiet.ms`, so that a restarted task need not wait again. */
  readonly quiet?: number
  /** Only in the offset of a file that has been moved. */
  readonly movedMs?: number
}

export const isSameVersion = (a: FileVersion | undefined, b: FileVersion): boolean =>
  a?.size === b.size && a.modifiedMs === b.modifiedMs

export const offsetOf = (file: string, progress: Progress | undefined): SourceOffset => ({
  partition: { file },
  offset: progress === undefined ? null : { ...progress }
})

/** Validates the offset, because users can alter offsets through the API. */
export function progressOf({ partition: { file }, offset }: SourceOffset): [string, Progress] {
  const { state, decimalMark, ...fields } = offset ?? {}
  const numbers = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, Number(value ?? NaN)]))
  const isValid =
    ['reading', 'done', 'failed'].includes(String(state)) &&
    Object.values(numbers).every(Number.isSafeInteger) &&
    ['size', 'modifiedMs', 'byte', 'line'].every((name) => name in numbers) &&
    Math.min(numbers['size']!, numbers['byte']!, numbers['line']!) >= 0
  if (typeof file !== 'string' || !isValid)
    throw new Error(
      `The offset of the file ${String(file)} is malformed. It needs state, size, modifiedMs, byte and line.`
    )
  const mark = (decimalMark === 'point' || decimalMark === 'comma') && { decimalMark }
  return [file, { ...numbers, ...mark, state } as Progress]
}
