import type { RecordPlace, SaveFormat, SaveProgress } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import { saveFile } from '../../io/save-file.ts'
import { bound, Button, Dialog, Form, Meter, notify, plural, Select } from '../../ui/index.ts'
import { eventsOf } from './stream.ts'
import type { Question } from './view.ts'

interface Props {
  readonly topic: string
  readonly question: Question
  /** The range of all pages. */
  readonly range: string
  readonly rows: readonly RecordPlace[]
  /** True if some records in the range are missing because a leader did not respond or a transaction is open. */
  readonly hasGaps: boolean
}

const formats: Readonly<Record<SaveFormat, string>> = {
  jsonl: 'JSON lines, decoded',
  exact: 'JSON lines, exact bytes',
  csv: 'CSV',
  'csv-semicolon': 'CSV with semicolons'
}

const apostrophe =
  'Text that a spreadsheet would run as a formula, or turn into a number or date, is prefixed with an apostrophe.'
const hints: Readonly<Record<SaveFormat, string>> = {
  jsonl: 'Keys and values are decoded as on this page, and are never truncated.',
  exact: 'You can import these records with gregor produce --lines json.',
  csv: apostrophe,
  'csv-semicolon': `For Excel in countries that use a decimal comma. ${apostrophe}`
}

export function SaveButton(props: Props) {
  const isOpen = useSignal(false)
  return (
    <>
      <Button small icon="download" onClick={() => (isOpen.value = true)}>
        Save
      </Button>
      {isOpen.value && <SaveDialog {...props} onClose={() => (isOpen.value = false)} />}
    </>
  )
}

function SaveDialog({ topic, question, range, rows, hasGaps, onClose }: Props & { readonly onClose: () => void }) {
  const format = useSignal<SaveFormat>('jsonl')
  const extent = useSignal<'shown' | 'all'>('shown')
  const progress = useSignal<Pick<SaveProgress, 'count' | 'share'> | undefined>(undefined)
  const running = useMemo(() => new AbortController(), [])
  useLayoutEffect(() => () => running.abort(), [])

  async function save(): Promise<void> {
    const body = { ...question, format: format.value, range: extent.value === 'all' ? range : rangeOf(rows) }
    const parts: Blob[] = []
    let count = 0
    for await (const { data } of eventsOf('save', topic, body, running.signal)) {
      parts.push(new Blob([data.text]))
      count += data.count
      progress.value = { count, share: data.share }
      if (data.share < 1) continue
      saveFile(`${topic.slice(0, 200)}.${body.format.startsWith('csv') ? 'csv' : 'jsonl'}`, new Blob(parts))
      const missed = data.coverage.skipped + data.coverage.undecoded
      const warnings = [
        hasGaps && 'Some records of the topic are not included. The notes on this page give the reason.',
        missed > 0 && `Up to ${plural(missed, 'record')} could not be read or decoded, and may be missing.`
      ].filter(Boolean)
      notify([`Saved ${plural(count, 'record')}.`, ...warnings].join(' '), warnings.length > 0 ? { tone: 'bad' } : {})
      return onClose()
    }
  }

  const extents = {
    shown: `The ${plural(rows.length, 'record')} on this page`,
    all: 'All matching records in the range'
  }
  return (
    <Dialog title="Save records" onClose={onClose}>
      <Form act="Save file" onAct={() => save().finally(() => (progress.value = undefined))} onCancel={onClose}>
        <Select label="File format" options={formats} hint={hints[format.value]} {...bound(format)} />
        <Select label="Records to save" options={extents} {...bound(extent)} />
        {progress.value && <Meter share={progress.value.share}>{plural(progress.value.count, 'record')} so far</Meter>}
      </Form>
    </Dialog>
  )
}

/** Returns the smallest range that contains the rows. The same filter selects the same rows from that range. */
function rangeOf(rows: readonly RecordPlace[]): string {
  const spans = new Map<number, readonly [from: bigint, to: bigint]>()
  for (const { partition, offset } of rows) {
    const own = BigInt(offset)
    const [from, to] = spans.get(partition) ?? [own, own]
    spans.set(partition, [own < from ? own : from, own < to ? to : own + 1n])
  }
  return Array.from(spans, ([partition, [from, to]]) => `${partition}:${from}-${to}`).join()
}
