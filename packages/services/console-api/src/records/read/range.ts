import { HttpError } from '@gregor/http'

/** An offset range of a partition. `from` is inclusive, and `to` is exclusive. */
export interface Span {
  readonly partition: number
  readonly from: number
  readonly to: number
}

export const isEmpty = ({ from, to }: Span): boolean => from >= to

export const offsetsIn = (range: readonly Span[]): number =>
  range.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0)

/** Formats a range, for example `0:5-90,1:0-12`. Omits empty spans. */
export function rangeText(range: readonly Span[]): string {
  return range
    .filter((span) => !isEmpty(span))
    .map(({ partition, from, to }) => `${partition}:${from}-${to}`)
    .join(',')
}

export function parseRange(text: string): Span[] {
  const rows = parseList(text, /^(\d+):(\d+)-(\d+)$/, '0:5-90,1:0-12')
  return rows.map(([partition, from, to]) => ({ partition: partition!, from: from!, to: to! }))
}

/** Formats the next offset of each partition, for example `0:90,1:12`. */
export const positionsText = (positions: ReadonlyMap<number, number>): string =>
  Array.from(positions, (position) => position.join(':')).join(',')

export function parsePositions(text: string): Map<number, number> {
  return new Map(parseList(text, /^(\d+):(\d+)$/, '0:90,1:12').map(([partition, offset]) => [partition!, offset!]))
}

function parseList(text: string, form: RegExp, example: string): number[][] {
  if (text === '') return []
  const rows = text.split(',').map((item) => form.exec(item)?.slice(1).map(Number) ?? [NaN])
  const partitions = new Set(rows.map(([partition]) => partition))
  if (partitions.size === rows.length && rows.flat().every(Number.isSafeInteger)) return rows
  throw new HttpError(400, `The offsets are invalid. List each partition once, as in ${example}.`)
}
