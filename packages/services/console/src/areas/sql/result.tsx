import {
  cellText,
  type Column as SqlColumn,
  csvHeader,
  csvRows,
  distinctNames,
  isNumeric,
  isTime
} from '@gregor/sql/client'
import { useSignal } from '@preact/signals'
import { saveFile } from '../../io/save-file.ts'
import { Button, Checkbox, type Column, plural, preference, Table, Text, visible } from '../../ui/index.ts'
import type { SortValue } from '../../ui/sort-rows.ts'
import { inOrder, type Order } from '../../ui/table.tsx'
import { ResultChart } from './chart.tsx'
import type { KeyedRow } from './result-rows.ts'
import type { Result } from './script-run.ts'

export function ResultView({ result, empty }: { readonly result: Result; readonly empty: string }) {
  const { columns, rows } = result
  const chart = preference<'on' | 'off'>('sql-chart', 'on')
  const order = useSignal<Order>(undefined)
  const shown = distinctNames(columns).map((name, index) => tableColumn(name, columns[index]!, index))
  const canChart = columns.some(isNumeric) && columns.length > 1 && rows.length > 0
  return (
    <>
      <div class="toolbar">
        {canChart && (
          <Checkbox label="Chart" value={chart.value === 'on'} onChange={(is) => (chart.value = is ? 'on' : 'off')} />
        )}
        <span class="push">
          <Button
            icon="download"
            disabled={rows.length === 0}
            onClick={() => saveCsv(columns, inOrder(rows, shown, order.value))}
          >
            Save {plural(rows.length, 'row')} as CSV
          </Button>
        </span>
      </div>
      {canChart && chart.value === 'on' && <ResultChart result={result} />}
      <Table
        label="Result"
        columns={shown}
        order={order}
        rows={rows}
        rowKey={({ id }) => id}
        pageSize={100}
        empty={<p class="empty">{empty}</p>}
      />
    </>
  )
}

function tableColumn(name: string, column: SqlColumn, index: number): Column<KeyedRow> {
  const isNumber = isNumeric(column)
  return {
    title: visible(name),
    ...(isNumber ? { kind: 'number' } : isTime(column) && { kind: 'narrow' }),
    cell: ({ cells }) => <Cell text={cellText(cells[index]!)} />,
    sortBy({ cells }): SortValue {
      const text = cellText(cells[index]!)
      if (text === null) return null
      if (isTime(column)) return Date.parse(text)
      return isNumber ? (/^-?\d+$/.test(text) ? BigInt(text) : Number(text)) : text
    }
  }
}

const SHOWN_MAX = 300

function Cell({ text }: { readonly text: string | null }) {
  const isWhole = useSignal(false)
  if (text === null) return <i class="muted">NULL</i>
  if (text.length <= SHOWN_MAX || isWhole.value) return <Text value={text} />
  return (
    <>
      <Text value={`${text.slice(0, SHOWN_MAX)}…`} />{' '}
      <Button small kind="quiet" onClick={() => (isWhole.value = true)}>
        Show all
      </Button>
    </>
  )
}

/** Excel reads a CSV file as UTF-8 only if the file starts with a byte order mark. */
function saveCsv(columns: readonly SqlColumn[], rows: readonly KeyedRow[]): void {
  const line = csvRows(columns)
  const lines = [csvHeader(columns), ...rows.map(({ cells }) => line(cells))]
  saveFile('result.csv', new Blob(['\uFEFF', lines.join('\r\n'), '\r\n']))
}
