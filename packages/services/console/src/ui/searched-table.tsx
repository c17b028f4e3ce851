import type { ComponentProps } from 'preact'
import { countText, plural } from '@gregor/base/format'
import { query, setQuery } from '../io/location.ts'
import { SearchField } from './fields.tsx'
import { Table } from './table.tsx'

type SearchedTableProps<Row> = ComponentProps<typeof Table<Row>> & {
  /** What a row is: `group`. */
  readonly noun: string
  readonly hint: string
  /** The texts of a row in which the search looks. */
  readonly words: (row: Row) => readonly string[]
}

/** A table below a search field, whose text is in the address. */
export function SearchedTable<Row>({ noun, hint, words, rows, ...table }: SearchedTableProps<Row>) {
  const search = query.value.get('search') ?? ''
  const wanted = search.trim().toLowerCase()
  const found = rows.filter((row) => words(row).some((word) => word.toLowerCase().includes(wanted)))
  return (
    <>
      <div class="toolbar">
        <SearchField label={hint} value={search} onChange={(text) => setQuery({ search: text || undefined })} />
        <span class="muted push" role="status">
          {found.length < rows.length && `${countText(found.length)} of `}
          {plural(rows.length, noun)}
        </span>
      </div>
      <Table {...table} rows={found} empty={<p class="empty">No {noun} matches the search.</p>} />
    </>
  )
}
