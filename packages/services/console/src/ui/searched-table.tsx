import type { ComponentProps } from 'preact'
import { countText, plural } from '@gregor/base/format'
import { queryField } from './bound.ts'
import { SearchField } from './fields.tsx'
import { Table } from './table.tsx'

type SearchedTableProps<Row> = ComponentProps<typeof Table<Row>> & {
  /** The noun for one row, such as `group`. */
  readonly noun: string
  readonly hint: string
  readonly words: (row: Row) => readonly string[]
}

/** A table with a search field. The search text is stored in the URL. */
export function SearchedTable<Row>({ noun, hint, words, rows, ...table }: SearchedTableProps<Row>) {
  const search = queryField('search')
  const wanted = search.value.trim().toLowerCase()
  const found = rows.filter((row) => words(row).some((word) => word.toLowerCase().includes(wanted)))
  return (
    <>
      <div class="toolbar">
        <SearchField label={hint} {...search} />
        <span class="muted push" role="status">
          {found.length < rows.length && `${countText(found.length)} of `}
          {plural(rows.length, noun)}
        </span>
      </div>
      <Table {...table} rows={found} empty={<p class="empty">No {noun} matches the search.</p>} />
    </>
  )
}
