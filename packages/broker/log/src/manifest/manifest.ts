import { crc32 } from 'node:zlib'
import { Offset } from '@gregor/base'
import type { IndexPrefix } from '../index/index-file.ts'
import { formatSuspects, parseSuspects, type Suspects } from '../unchecked/suspects.ts'

/** A larger log always has a manifest. */
export const SMALL_LOG_BYTES = 8 * 1024

/** What is known to be durable in a segment's files. The files may contain more. */
export interface ListedSegment {
  readonly baseOffset: Offset
  readonly nextOffset: Offset
  readonly sizeBytes: number
  /** The largest timestamp in the first `sizeBytes` bytes, or undefined if it is unknown. */
  readonly maxTimestampMs: number | undefined
  readonly times: IndexPrefix
  readonly transactions: IndexPrefix
}

/** The facts about a log that its other files cannot show once something has been removed. */
export interface Manifest {
  /** Used only if the checkpoint has no entry for the log, because it may be outdated. */
  readonly logStartOffset: Offset
  /** See `PartitionLog.purgedBefore`. */
  readonly purgedBefore: Offset
  /** See `LogState.compactedBefore`. */
  readonly compactedBefore: Offset
  readonly hasMirrorHistory: boolean
  /** The segments that have durable records, in ascending order. */
  readonly segments: readonly ListedSegment[]
  /** The ranges within the listed segments, or before them, whose headers cannot be trusted. */
  readonly suspects: Suspects
}

const FORMAT =
  /^(version 0\nstart (\d+)\npurged-before (\d+)\ncompacted-before (\d+)\nmirror-history (true|false)\n((?:\d+(?: -?\d+| \?){7}\n)*)(?:[a-z]+ \d+ \d+ -?\d+\n)*)checksum (\d+)\n$/

export function formatManifest(manifest: Manifest): string {
  const { logStartOffset, purgedBefore, compactedBefore, hasMirrorHistory, segments } = manifest
  const rows = segments.map(formatRow)
  const body = `version 0\nstart ${logStartOffset}\npurged-before ${purgedBefore}\ncompacted-before ${compactedBefore}\nmirror-history ${hasMirrorHistory}\n${rows.join('')}${formatSuspects(manifest.suspects)}`
  return `${body}checksum ${crc32(body)}\n`
}

/** Returns undefined if the text is incomplete or does not match its checksum. */
export function parseManifest(text: string): Manifest | undefined {
  const [, body, start, purgedBefore, compactedBefore, hasMirrorHistory, rows = '', checksum] = FORMAT.exec(text) ?? []
  if (body === undefined || crc32(body) !== Number(checksum)) return undefined
  const segments = rows.split('\n').slice(0, -1).map(parseRow)
  return {
    logStartOffset: Offset(Number(start)),
    purgedBefore: Offset(Number(purgedBefore)),
    compactedBefore: Offset(Number(compactedBefore)),
    hasMirrorHistory: hasMirrorHistory === 'true',
    segments,
    suspects: parseSuspects(body)
  }
}

function formatRow({ baseOffset, nextOffset, sizeBytes, maxTimestampMs, times, transactions }: ListedSegment): string {
  const indexes = [times, transactions].map(({ count, checksum }) => `${count} ${checksum ?? '?'}`)
  return `${baseOffset} ${nextOffset} ${sizeBytes} ${maxTimestampMs ?? '?'} ${indexes.join(' ')}\n`
}

function parseRow(row: string): ListedSegment {
  const fields = row.split(' ').map((field) => (field === '?' ? undefined : Number(field)))
  const [base = 0, next = 0, sizeBytes = 0, maxTimestampMs] = fields
  const prefixAt = (at: number): IndexPrefix => ({ count: fields[at] ?? 0, checksum: fields[at + 1] })
  const [times, transactions] = [prefixAt(4), prefixAt(6)]
  return { baseOffset: Offset(base), nextOffset: Offset(next), sizeBytes, maxTimestampMs, times, transactions }
}
