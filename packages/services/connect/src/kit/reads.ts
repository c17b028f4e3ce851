import { tryParseJson } from '@gregor/base'
import type { Header } from './data.ts'

/** Where the records of a finished read are. */
export interface ReadRange {
  /** Offsets mean nothing in a copy of the topic. */
  readonly topicId: string
  /** For each partition, the offset at which the read begins. */
  readonly starts: readonly number[]
  readonly isComplete: boolean
}

/** What the headers of a record say about a read. */
export interface ReadHeaders {
  /** Identifies the table among all that share the topic. It is the name of its topic before any transform. */
  readonly source: string
  readonly isFirst: boolean
  /** Set on the last record. */
  readonly range: ReadRange | undefined
}

const READ = '__gregor.read'
const FIRST = '__gregor.read.first'
const LAST = '__gregor.read.last'
const STALE = '__gregor.stale'

/** Marks a delete of a key that a read lacks. It names the read, because compaction may remove the read's last record. */
export const staleKeyHeader = (source: string, { topicId, starts }: ReadRange): Header => ({
  key: STALE,
  value: Buffer.from(JSON.stringify({ source, topicId, starts, isComplete: true }))
})

export const isStaleKey = (headers: readonly Header[] | undefined): boolean =>
  headers?.some(({ key }) => key === STALE) === true

/** Returns the read that lacks the key of this delete. */
export function readOfStaleKey(headers: readonly Header[] = []): { source: string; range: ReadRange } | undefined {
  const range = rangeOfHeaders(headers, STALE)
  return range && { source: String((JSON.parse(textOf(headers, STALE)!) as { source: unknown }).source), range }
}

export const withoutReadBounds = (headers: readonly Header[]): Header[] =>
  headers.filter(({ key }) => key !== FIRST && key !== LAST)

export function headersOfRead({ source, isFirst, range }: ReadHeaders): Header[] {
  const headers = [{ key: READ, value: Buffer.from(source) }]
  if (isFirst) headers.push({ key: FIRST, value: Buffer.from('true') })
  if (range !== undefined) headers.push({ key: LAST, value: Buffer.from(JSON.stringify(range)) })
  return headers
}

export function readOfHeaders(headers: readonly Header[] | undefined): ReadHeaders | undefined {
  if (headers === undefined || headers.length === 0) return undefined
  const source = textOf(headers, READ)
  if (source === undefined) return undefined
  return { source, isFirst: textOf(headers, FIRST) !== undefined, range: rangeOfHeaders(headers) }
}

/** Returns undefined unless the record is the last one of a read. */
export function rangeOfHeaders(headers: readonly Header[], name = LAST): ReadRange | undefined {
  const text = textOf(headers, name)
  if (text === undefined) return undefined
  const { topicId, starts, isComplete } = (tryParseJson(text) ?? {}) as Partial<Record<keyof ReadRange, unknown>>
  if (typeof topicId !== 'string' || !Array.isArray(starts) || starts.length === 0) return undefined
  return starts.every(isOffset) ? { topicId, starts, isComplete: isComplete === true } : undefined
}

const isOffset = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0

function textOf(headers: readonly Header[], name: string): string | undefined {
  for (const { key, value } of headers) {
    if (key === name && value !== null) return Buffer.from(value.buffer, value.byteOffset, value.length).toString()
  }
  return undefined
}
