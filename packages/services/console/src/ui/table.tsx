import { useSignal, type Signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import { countText } from '@gregor/base/format'
import { Button } from './button.tsx'
import { Icon } from './icon.tsx'
import { sortRows, type SortValue } from './sort-rows.ts'

export interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => ComponentChildren
  readonly sortBy?: (row: Row) => SortValue
  /** `number` is right-aligned, `narrow` never wraps, `wide` takes the remaining space, and `actions` has no title. */
  readonly kind?: 'number' | 'narrow' | 'wide' | 'actions'
}

export const actionColumn = <Row,>(cell: Column<Row>['cell']): Column<Row> => ({
  title: 'Actions',
  kind: 'actions',
  cell
})

interface TableProps<Row> {
  readonly label: string
  readonly columns: readonly Column<Row>[]
  readonly rows: readonly Row[]
  readonly rowKey: (row: Row) => string | number
  readonly empty?: ComponentChildren
  /** Renders the content below an expanded row. Returns nothing for other rows. */
  readonly detail?: (row: Row) => ComponentChildren
  readonly pageSize?: number
  /** Pass this if something outside the table must follow its order. */
  readonly order?: Signal<Order>
}

export type Order = { readonly title: string; readonly isDescending: boolean } | undefined

export function inOrder<Row>(rows: readonly Row[], columns: readonly Column<Row>[], order: Order): readonly Row[] {
  const sortBy = columns.find(({ title }) => title === order?.title)?.sortBy
  return sortBy === undefined ? rows : sortRows(rows, sortBy, order?.isDescending === true)
}

/** On a phone, rows are shown as cards. `j` and `k` focus the first link or button in the next or previous row. */
export function Table<Row>(props: TableProps<Row>) {
  const ownOrder = useSignal<Order>(undefined)
  const { label, columns, rows, rowKey, empty, detail, pageSize = 200, order = ownOrder } = props
  const page = useSignal(0)
  const box = useRef<HTMLDivElement>(null)
  if (rows.length === 0) return <>{empty ?? <p class="empty">Nothing to show.</p>}</>

  const sorted = inOrder(rows, columns, order.value)
  const first = Math.min(page.value, Math.ceil(rows.length / pageSize) - 1) * pageSize
  const shown = sorted.slice(first, first + pageSize)
  function turn(step: number): void {
    page.value = first / pageSize + step
    box.current?.scrollIntoView()
    box.current?.focus()
  }
  return (
    <div class="table" ref={box} tabIndex={-1}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Head key={column.title} column={column} order={order} onSort={() => (page.value = 0)} />
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <TableRow key={rowKey(row)} row={row} columns={columns} detail={detail?.(row)} />
          ))}
        </tbody>
      </table>
      {rows.length > pageSize && (
        <div class="pager">
          <span role="status">
            {countText(first + 1)} to {countText(first + shown.length)} of {countText(rows.length)}
          </span>
          <Button small disabled={first === 0} onClick={() => turn(-1)}>
            Previous
          </Button>
          <Button small disabled={first + pageSize >= rows.length} onClick={() => turn(1)}>
            Next
          </Button>
        </div>
      )}
    </div>
  )
}

function Head<Row>({ column, order, onSort }: { column: Column<Row>; order: Signal<Order>; onSort: () => void }) {
  const { title, kind, sortBy } = column
  const own = order.value?.title === title ? order.value : undefined
  function sort(): void {
    order.value = { title, isDescending: own === undefined ? kind === 'number' : !own.isDescending }
    onSort()
  }
  return (
    <th scope="col" data-kind={kind} aria-sort={own && (own.isDescending ? 'descending' : 'ascending')}>
      {sortBy === undefined ? (
        <span class={kind === 'actions' ? 'unseen' : undefined}>{title}</span>
      ) : (
        <button type="button" onClick={sort}>
          {title}
          {own && <Icon name={own.isDescending ? 'down' : 'up'} />}
        </button>
      )}
    </th>
  )
}

function TableRow<Row>(props: { row: Row; columns: readonly Column<Row>[]; detail: ComponentChildren }) {
  const { row, columns, detail } = props
  return (
    <>
      <tr data-row>
        {columns.map(({ title, kind, cell }) => (
          <td key={title} data-kind={kind} data-title={title}>
            <div>{cell(row)}</div>
          </td>
        ))}
      </tr>
      {detail && (
        <tr class="detail">
          <td colSpan={columns.length}>{detail}</td>
        </tr>
      )}
    </>
  )
}
