import type { RowDifference, RowDifferences } from '@gregor/admin/connect'
import { groupBy } from '@gregor/base'

/** The rows whose keys' hashes have the same prefix. Ranges of the keys themselves would depend on a collation. */
export interface Range {
  readonly count: number
  readonly bytes: number
  readonly checksum: string
}

export interface Row {
  readonly range: string
  /** The hash of the key. */
  readonly id: string
  /** The number of rows with these values. Only a table without a key can have several. */
  readonly count: number
  /** In the source, this changes with every write, even with one that restores an earlier value. */
  readonly version: string
  readonly values: readonly (string | null)[]
}

export interface Side {
  ranges(): Promise<ReadonlyMap<string, Range>>
  rows(ranges: readonly string[]): Promise<readonly Row[]>
  /** Reads the rows with the keys of these, by an index if possible. It may miss some, and may return others. */
  find(rows: readonly Row[]): Promise<readonly Row[]>
}

export interface Comparison {
  readonly source: Side
  readonly target: Side
  /** In the order of a row's values. */
  readonly columns: readonly ComparedColumn[]
  /** Other tables are copied to the same target, so a row that only the target has is no difference. */
  readonly isShared: boolean
  /**
   * Waits until the target has all changes that were committed before the call, or returns why it cannot get them. It
   * calls `meanwhile` as often as it can.
   */
  readonly catchUp: (meanwhile?: () => Promise<void>) => Promise<string | undefined>
}

export interface ComparedColumn {
  readonly name: string
  readonly isKey: boolean
  /** Decides whether two different texts are the same value. */
  readonly isSame?: ((source: string, target: string) => boolean) | undefined
}

export interface Outcome extends RowDifferences {
  readonly sourceRows: number
  readonly targetRows: number
  /** Why the target cannot catch up. The differences then include the changes that have not arrived. */
  readonly behind: string | undefined
}

interface Suspect {
  readonly row: Row
  quietRounds: number
}

type Rows = ReadonlyMap<string, readonly Row[]>

const GROUP_BYTES = 24 << 20
const ROW_BYTES = 300
const ROUNDS_MAX = 5
/** A row that is absent has no version, so one round could miss that it was inserted and deleted again. */
const ROUNDS_TO_CONFIRM = 2
/** The rows that keep changing are watched while the target catches up this many times. */
const WATCHES_MAX = 20
const VERSIONS_MAX = 5000
const EXAMPLES_MAX = 10
/** Each group of ranges needs scans of both tables, which is not worth it only to count more differences. */
const DIFFERENCES_MAX = 10_000

/** Compares a table with its copy while both change. A row differs only if it stays the same in the source. */
export async function compare(comparison: Comparison): Promise<Outcome> {
  const [source, target] = await Promise.all([comparison.source.ranges(), comparison.target.ranges()])
  const counts = { missing: 0, extra: 0, changed: 0, busy: 0 }
  const examples: RowDifference[] = []
  let behind: string | undefined
  let isPartial = false
  for (const group of differingGroups(source, target)) {
    isPartial = behind !== undefined || counts.missing + counts.extra + counts.changed >= DIFFERENCES_MAX
    if (isPartial) break
    const settled = await settle(comparison, group)
    behind = settled.behind
    counts.busy += settled.busy
    for (const [own, copied] of settled.wrong) {
      const surplus = countOf(copied) - countOf(own)
      const kind = surplus > 0 ? 'extra' : surplus < 0 ? 'missing' : 'changed'
      counts[kind] += Math.abs(surplus) || countOf(own)
      if (examples.length < EXAMPLES_MAX) examples.push(exampleOf(comparison, kind, own, copied))
    }
  }
  const [sourceRows, targetRows] = [countOf([...source.values()]), countOf([...target.values()])]
  return { sourceRows, targetRows, ...counts, isPartial, examples, behind }
}

const countOf = (parts: readonly { readonly count: number }[]): number =>
  parts.reduce((sum, { count }) => sum + count, 0)

/** Yields the ranges that differ, in groups whose rows fit into memory. */
function* differingGroups(source: ReadonlyMap<string, Range>, target: ReadonlyMap<string, Range>): Generator<string[]> {
  let group: string[] = []
  let bytes = 0
  for (const range of new Set([...source.keys(), ...target.keys()])) {
    const sides = [source.get(range), target.get(range)]
    if (sides[0]?.count === sides[1]?.count && sides[0]?.checksum === sides[1]?.checksum) continue
    group.push(range)
    for (const side of sides) bytes += side ? side.bytes + side.count * ROW_BYTES : 0
    if (bytes < GROUP_BYTES) continue
    yield group
    group = []
    bytes = 0
  }
  if (group.length > 0) yield group
}

/** In each round, the target catches up and is read between two reads of the source. */
async function settle(comparison: Comparison, group: readonly string[]) {
  const read = async (side: Side, ranges: readonly string[]): Promise<Rows> =>
    groupBy(await side.rows(ranges), ({ id }) => id)
  let [before, copy] = await Promise.all([read(comparison.source, group), read(comparison.target, group)])
  const suspects = new Map<string, Suspect>()
  for (const [id, [row]] of [...before, ...copy])
    if (!isCopied(comparison, before.get(id), copy.get(id))) suspects.set(id, { row: row!, quietRounds: 0 })
  const wrong: [readonly Row[], readonly Row[]][] = []
  let behind: string | undefined
  for (let round = 0; round < ROUNDS_MAX && suspects.size > 0 && behind === undefined; round++) {
    const ranges = [...new Set(Array.from(suspects.values(), ({ row }) => row.range))]
    behind = await comparison.catchUp()
    copy = await read(comparison.target, ranges)
    const after = await read(comparison.source, ranges)
    for (const [id, suspect] of suspects) {
      const [earlier, copied, later] = [before.get(id), copy.get(id), after.get(id)]
      suspect.quietRounds = versionOf(earlier) === versionOf(later) ? suspect.quietRounds + 1 : 0
      if (isCopied(comparison, earlier, copied) || isCopied(comparison, later, copied)) suspects.delete(id)
      else if (behind !== undefined || suspect.quietRounds === ROUNDS_TO_CONFIRM) {
        wrong.push([later ?? [], copied ?? []])
        suspects.delete(id)
      }
    }
    before = after
    if (round === ROUNDS_TO_CONFIRM - 1) behind ??= await watch(comparison, suspects)
  }
  return { wrong, busy: suspects.size, behind }
}

/**
 * A row that keeps changing is never the same in two scans. So both sides are read by key in quick succession, and the
 * row is cleared once the target has values that the source was seen to have.
 */
async function watch(comparison: Comparison, suspects: Map<string, Suspect>): Promise<string | undefined> {
  const histories = new Map<string, (readonly Row[])[]>()
  for (const [id, { quietRounds }] of suspects) if (quietRounds === 0) histories.set(id, [])
  const look = async (): Promise<void> => {
    const rows = Array.from(histories.keys(), (id) => suspects.get(id)!.row)
    if (rows.length === 0) return
    const found = await Promise.all([comparison.source.find(rows), comparison.target.find(rows)])
    const [source, copy] = found.map((side) => groupBy(side, ({ id }) => id))
    for (const [id, history] of histories) {
      const [own, copied] = [source!.get(id), copy!.get(id)]
      if (own && versionOf(own) !== versionOf(history.at(-1))) {
        const bytes = own[0]!.values.reduce((sum, value) => sum + (value?.length ?? 0), ROW_BYTES)
        if (history.push(own) > Math.max(1, Math.min(VERSIONS_MAX, GROUP_BYTES / bytes / rows.length))) history.shift()
      }
      if (!copied || !history.some((earlier) => isCopied(comparison, earlier, copied))) continue
      histories.delete(id)
      suspects.delete(id)
    }
  }
  let behind: string | undefined
  for (let count = 0; count < WATCHES_MAX && histories.size > 0 && behind === undefined; count++)
    behind = await comparison.catchUp(look)
  return behind
}

const versionOf = (rows: readonly Row[] = []): string =>
  rows
    .map(({ count, version }) => `${count}:${version}`)
    .toSorted()
    .join()

function isCopied(comparison: Comparison, own: readonly Row[] = [], copied: readonly Row[] = []): boolean {
  if (own.length === 0 && comparison.isShared) return true
  const countLike = (row: Row, rows: readonly Row[]): number =>
    countOf(rows.filter((other) => other === row || differingColumns(comparison, row, other).length === 0))
  return countOf(own) === countOf(copied) && own.every((row) => countLike(row, own) === countLike(row, copied))
}

const differingColumns = ({ columns }: Comparison, own: Row, copied: Row): ComparedColumn[] =>
  columns.filter(({ isSame }, index) => {
    const [left, right] = [own.values[index]!, copied.values[index]!]
    return left !== right && (left === null || right === null || !isSame?.(left, right))
  })

function exampleOf(
  comparison: Comparison,
  kind: RowDifference['kind'],
  [own]: readonly Row[],
  [copied]: readonly Row[]
): RowDifference {
  const { values } = (own ?? copied)!
  const key = comparison.columns.flatMap(({ name, isKey }, index) => (isKey ? [[name, values[index]!] as const] : []))
  const columns = kind === 'changed' ? differingColumns(comparison, own!, copied!).map(({ name }) => name) : []
  return { kind, key: Object.fromEntries(key), columns }
}
