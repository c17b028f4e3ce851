import type { RecordPlace, RecordRow, TailProgress, TopicSummary } from '@gregor/console-api/responses'
import { type Signal, useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import {
  type ApiError,
  Badge,
  Button,
  Checkbox,
  type Column,
  countText,
  currentPath,
  DialogButton,
  Message,
  plural,
  query,
  Table,
  Text,
  Time,
  timeZone,
  withQuery
} from '../../ui/index.ts'
import { Redrive } from '../groups/redrive.tsx'
import { DatumLine, formatLabel } from './datum.tsx'
import { RecordDetail } from './record-detail.tsx'
import { Resend } from './resend.tsx'

type Skipped = NonNullable<TailProgress['skipped']>

export type Line = RecordRow | Skipped

interface Props {
  readonly topic: TopicSummary
  readonly rows: readonly Line[]
  readonly onTouch?: () => void
}

type Marks = Signal<ReadonlySet<string>>

const isRecord = (line: Line): line is RecordRow => 'offset' in line
const idOf = (line: RecordPlace | Skipped): string =>
  'offset' in line ? `${line.partition}:${line.offset}` : line.range
const nameOf = ({ partition, offset }: RecordPlace): string => `offset ${offset} of partition ${partition}`
const ofRecord = (cell: (row: RecordRow) => ComponentChildren) => (line: Line) => isRecord(line) && cell(line)

const contentColumns: readonly Column<Line>[] = [
  { title: 'Partition', kind: 'narrow', cell: ofRecord(({ partition }) => String(partition)) },
  { title: 'Offset', kind: 'narrow', cell: ofRecord(({ offset }) => offset) },
  { title: 'Key', cell: ofRecord(({ key }) => <DatumLine labelsGuess datum={key} />) },
  {
    title: 'Value',
    kind: 'wide',
    cell: (line) => (isRecord(line) ? <DatumLine datum={line.value} /> : <SkippedLink skipped={line} />)
  },
  {
    title: 'Format',
    kind: 'narrow',
    cell: ofRecord(({ value }) => value.format !== 'null' && <Badge>{formatLabel(value)}</Badge>)
  }
]

export function RecordTable({ topic, rows, onTouch }: Props) {
  const opened: Marks = useSignal(new Set())
  const selected: Marks = useSignal(new Set())
  function toggle(marks: Marks, row: RecordRow): void {
    const next = new Set(marks.value)
    if (!next.delete(idOf(row))) next.add(idOf(row))
    marks.value = next
    onTouch?.()
  }
  const [openIds, selectedIds] = [opened.value, selected.value]
  const opener = (row: RecordRow) => (
    <Button
      small
      kind="quiet"
      icon={openIds.has(idOf(row)) ? 'down' : 'right'}
      expanded={openIds.has(idOf(row))}
      onClick={() => toggle(opened, row)}
    >
      <Time ms={row.timestamp} />
      <span class="unseen">{nameOf(row)}</span>
    </Button>
  )
  const selector = (row: RecordRow) => (
    <Checkbox
      hideLabel
      label={`Select ${nameOf(row)}`}
      value={selectedIds.has(idOf(row))}
      onChange={() => toggle(selected, row)}
    />
  )
  const columns: Column<Line>[] = [
    { title: timeZone.value === 'utc' ? 'Time (UTC)' : 'Local time', kind: 'narrow', cell: ofRecord(opener) },
    ...contentColumns,
    { title: 'Select', kind: 'actions', cell: ofRecord(selector) }
  ]
  const detail = ofRecord((row) => openIds.has(idOf(row)) && <RecordDetail topic={topic} place={row} />)
  return (
    <div class="stack records" onClick={openByClick}>
      <Table label="Records" columns={columns} rows={rows} rowKey={idOf} detail={detail} pageSize={rows.length} />
      <Selection topic={topic} rows={rows.filter(isRecord)} selected={selected} />
    </div>
  )
}

/** A click anywhere in the row opens it, unless the user is selecting text. */
function openByClick({ target }: Event): void {
  if (!(target instanceof Element) || target.closest('a, button, label') !== null || getSelection()?.type === 'Range')
    return
  target.closest('[data-row]')?.querySelector('button')?.click()
}

function SkippedLink({ skipped: { count, range } }: { readonly skipped: Skipped }) {
  const href = withQuery(`#${currentPath.value}`, { ...Object.fromEntries(query.value), from: undefined, range })
  return (
    <a href={href}>
      {countText(count)} more were skipped here{query.value.has('search') && ', not searched'}
    </a>
  )
}

function Selection(props: {
  readonly topic: TopicSummary
  readonly rows: readonly RecordRow[]
  readonly selected: Marks
}) {
  const { topic, rows, selected } = props
  const chosen = rows.filter((row) => selected.value.has(idOf(row)))
  const select = (places: readonly RecordPlace[]): void => void (selected.value = new Set(places.map(idOf)))
  if (chosen.length === 0) return null
  const groups = topic.deadLettersOf
  const names = chosen.map(({ partition, offset }) => `${topic.name}-${partition}@${offset}`)
  return (
    <div class="row card selection">
      <strong role="status">{plural(chosen.length, 'record')} selected</strong>
      <Button small kind="quiet" onClick={() => select(rows)}>
        Select all
      </Button>
      <Button small kind="quiet" onClick={() => select([])}>
        Clear
      </Button>
      {groups.map((group) => (
        <DialogButton
          key={group}
          small
          kind="primary"
          dialog={<Redrive group={group} records={names} onDone={() => select([])} />}
        >
          Redrive
          {groups.length > 1 && (
            <>
              {' '}
              for <Text value={group} />
            </>
          )}
        </DialogButton>
      ))}
      <DialogButton
        small
        kind={groups.length === 0 ? 'primary' : 'plain'}
        dialog={<Resend topic={topic} records={chosen} onLeft={select} />}
      >
        Resend
      </DialogButton>
    </div>
  )
}

export function Notes({ notes, error }: { readonly notes: readonly string[]; readonly error?: ApiError | undefined }) {
  return (
    <>
      {error && <Message tone="bad" value={error.message} />}
      {notes.map((note) => (
        <Message key={note} tone="warn" value={note} />
      ))}
    </>
  )
}
