import { hash } from 'node:crypto'
import type { Config } from '../../../kit/index.ts'
import type { Tuple } from '../pgoutput.ts'
import { filterOf, fullName } from '../settings.ts'
import type { Column, TableShape } from '../table-format.ts'

/** The columns that a read selects from one version of a table, and the order in which it reads the rows. */
export interface Layout {
  readonly columns: readonly Column[]
  /** Positions in `columns`. Empty if the rows are read in hash order, because the key is missing or nullable. */
  readonly keyIndexes: readonly number[]
  /** Tuples can be combined only if their layouts have the same signature. */
  readonly signature: string
  /** A cursor is valid only in a layout with the same order. */
  readonly order: string
  /** Returns the selected values of a tuple of the whole table. */
  readonly project: (row: Tuple) => Tuple
}

export const keyOrderOf = (key: readonly string[]): string => JSON.stringify(key)

const layouts = new WeakMap<TableShape, Layout>()

export function layoutOf(config: Config, shape: TableShape): Layout {
  const known = layouts.get(shape)
  if (known) return known
  const hasColumn = filterOf(config, 'column')
  const columns = shape.columns.filter(
    ({ name }) => shape.key.includes(name) || hasColumn(`${fullName(shape)}.${name}`)
  )
  const indexes = columns.map((column) => shape.columns.indexOf(column))
  const keyIndexes = shape.key.map((name) => columns.findIndex((column) => column.name === name))
  const isKeyed = keyIndexes.length > 0 && keyIndexes.every((index) => columns[index]?.isOptional === false)
  const signature = hash(
    'sha256',
    JSON.stringify([fullName(shape), columns.map(({ name, type }) => [name, type.name])])
  )
  const layout: Layout = {
    columns,
    keyIndexes: isKeyed ? keyIndexes : [],
    signature,
    order: isKeyed ? keyOrderOf(shape.key) : signature,
    project: (row) => (columns.length === row.length ? row : indexes.map((index) => row[index]))
  }
  layouts.set(shape, layout)
  return layout
}
