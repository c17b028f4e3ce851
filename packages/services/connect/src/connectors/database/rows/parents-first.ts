import type { Row } from '../database.ts'

/** A foreign key from a table to itself, as positions of columns. */
export interface SelfReference {
  readonly from: readonly number[]
  readonly to: readonly number[]
}

/** Orders rows so that each one follows the rows that it refers to. Rows in a cycle come last. */
export function parentsFirst(rows: readonly Row[], references: readonly SelfReference[]): Row[] {
  const children = new Map(rows.map((row) => [row, [] as Row[]]))
  const parentsLeft = new Map(rows.map((row) => [row, 0]))
  const valueOf = (row: Row, columns: readonly number[]): string => JSON.stringify(columns.map((at) => row[at]))
  for (const { from, to } of references) {
    const byValue = new Map(rows.map((row) => [valueOf(row, to), row]))
    for (const row of rows) {
      const parent = from.some((at) => (row[at] ?? null) === null) ? undefined : byValue.get(valueOf(row, from))
      if (parent === undefined || parent === row) continue
      children.get(parent)!.push(row)
      parentsLeft.set(row, parentsLeft.get(row)! + 1)
    }
  }
  const ordered = rows.filter((row) => parentsLeft.get(row) === 0)
  for (const row of ordered) {
    for (const child of children.get(row)!) {
      if (parentsLeft.set(child, parentsLeft.get(child)! - 1).get(child) === 0) ordered.push(child)
    }
  }
  return [...ordered, ...rows.filter((row) => parentsLeft.get(row)! > 0)]
}
