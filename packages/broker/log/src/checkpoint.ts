import { crc32 } from 'node:zlib'
import { LeaderEpoch, Offset } from '@gregor/base'

export type OffsetCheckpoint = ReadonlyMap<string, Offset>

const VERSION = '0'

/**
 * The prefix of the last line of an offset checkpoint. This line is a Gregor extension that holds a checksum of the
 * preceding lines instead of an offset. The prefix is not a valid topic name, so Kafka and earlier versions of Gregor
 * treat the line as the entry of a deleted partition.
 */
const CHECKSUM = '#checksum 0 '

/** Kafka's text format, version 0: version, count, then one `topic partition offset` entry per line. */
export function formatOffsetCheckpoint(offsets: OffsetCheckpoint): string {
  if (offsets.size === 0) return `${VERSION}\n0\n`
  const lines = Array.from(offsets, ([directory, offset]) => {
    const dash = directory.lastIndexOf('-')
    return `${directory.slice(0, dash)} ${directory.slice(dash + 1)} ${offset}`
  }).join('\n')
  return `${VERSION}\n${offsets.size + 1}\n${lines}\n${CHECKSUM}${crc32(lines)}\n`
}

/** Returns undefined if the text is not a complete version 0 checkpoint, or if its checksum does not match. */
export function parseOffsetCheckpoint(text: string): Map<string, Offset> | undefined {
  const rows = parseRows(text, 3)
  if (rows === undefined) return undefined
  const checksumAt = text.lastIndexOf(`\n${CHECKSUM}`)
  if (checksumAt >= 0) {
    const lines = text.slice(text.indexOf('\n', VERSION.length + 1) + 1, checksumAt)
    if (Number(rows.pop()![2]) !== crc32(lines)) return undefined
  }
  const offsets = new Map<string, Offset>()
  for (const [topic, partition, offset] of rows) {
    const value = wholeNumber(offset)
    if (value === undefined || wholeNumber(partition) === undefined) return undefined
    offsets.set(`${topic}-${partition}`, Offset(value))
  }
  return offsets
}

export interface EpochStart {
  readonly epoch: LeaderEpoch
  /** Offset of the first record of the epoch, or the log end offset when the epoch started. */
  readonly startOffset: Offset
}

/** Kafka's leader-epoch-checkpoint format, version 0: version, count, then one `epoch startOffset` entry per line. */
export function formatEpochCheckpoint(entries: readonly EpochStart[]): string {
  const lines = [VERSION, String(entries.length)]
  for (const entry of entries) lines.push(`${entry.epoch} ${entry.startOffset}`)
  return lines.join('\n') + '\n'
}

/** Returns undefined if the text is not a complete version 0 checkpoint. */
export function parseEpochCheckpoint(text: string): EpochStart[] | undefined {
  const rows = parseRows(text, 2)
  if (rows === undefined) return undefined
  const entries: EpochStart[] = []
  for (const [epoch, startOffset] of rows) {
    const values = { epoch: wholeNumber(epoch), startOffset: wholeNumber(startOffset) }
    if (values.epoch === undefined || values.startOffset === undefined) return undefined
    entries.push({ epoch: LeaderEpoch(values.epoch), startOffset: Offset(values.startOffset) })
  }
  return entries
}

function parseRows(text: string, columns: number): string[][] | undefined {
  const [version, count, ...lines] = text.trimEnd().split('\n')
  if (version?.trim() !== VERSION || wholeNumber(count?.trim()) !== lines.length) return undefined
  const rows = lines.map((line) => line.trim().split(/\s+/))
  return rows.every((row) => row.length === columns) ? rows : undefined
}

function wholeNumber(text: string | undefined): number | undefined {
  if (text === undefined || !/^\d{1,16}$/.test(text)) return undefined
  const value = Number(text)
  return Number.isSafeInteger(value) ? value : undefined
}

/** Kafka's partition.metadata, version 0. */
export function formatPartitionMetadata(topicId: string): string {
  return `version: 0\ntopic_id: ${topicId}`
}

/** Returns the topic id, or undefined if the text is not a version 0 partition.metadata file. */
export function parsePartitionMetadata(text: string): string | undefined {
  return /^version: 0\s+topic_id: ([A-Za-z0-9_-]{22})\s*$/.exec(text)?.[1]
}

/** Kafka's .kafka_cleanshutdown file, which records the broker epoch at the clean shutdown (KIP-966). */
export function formatCleanShutdown(brokerEpoch: number): string {
  return JSON.stringify({ version: 0, brokerEpoch })
}

/** Returns the broker epoch, or -1 if the marker has none (the file was empty before KIP-966). */
export function parseCleanShutdown(text: string): number {
  const epoch = /"brokerEpoch"\s*:\s*(\d{1,15})/.exec(text)?.[1]
  return epoch === undefined ? -1 : Number(epoch)
}
