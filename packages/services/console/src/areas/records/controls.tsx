import type { TopicSummary } from '@gregor/console-api/responses'
import { useSignal, type Signal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'
import {
  bound,
  Button,
  Checkbox,
  SearchField,
  Segments,
  Select,
  TextField,
  timeProblem,
  timeText,
  typedTime,
  zoneText
} from '../../ui/index.ts'
import { PartitionSelect } from '../topics/partition-select.tsx'
import { changeView, needsPlace, readAs, type View } from './view.ts'

const starts = { newest: 'Newest', oldest: 'Oldest', time: 'Time', offset: 'Offset', key: 'Key', live: 'Live' }
const scopes = { all: 'Anywhere', key: 'In keys', value: 'In values', headers: 'In headers' }
const budgets = { 1: '1 MiB', 16: '16 MiB', 256: '256 MiB', 1024: '1 GiB', 16384: '16 GiB' }
const counts = ['10', '50', '200']
const formats = {
  auto: 'Detect automatically',
  text: 'Text',
  hex: 'Hex',
  Long: 'Long (Java)',
  Integer: 'Integer (Java)',
  Short: 'Short (Java)',
  Double: 'Double (Java)',
  Float: 'Float (Java)',
  UUID: 'UUID',
  MessagePack: 'MessagePack',
  CBOR: 'CBOR'
}

/** Holds the text that the user is typing, and resets it when the URL changes. */
function useDraft(text: string, kind = ''): Signal<string> {
  const draft = useSignal(text)
  useLayoutEffect(() => void (draft.value = text), [text, kind])
  return draft
}

/** A selection in a dropdown takes effect immediately. Typed text takes effect when the user presses Enter. */
export function Controls({ topic, view }: { readonly topic: TopicSummary; readonly view: View }) {
  const { from } = view
  const search = useDraft(view.search)
  const place = useDraft(
    from === 'time' && view.at !== '' ? timeText(Number(view.at)).replace('.000', '') : view.at,
    from
  )
  const problem = useDraft('', from)
  const hasOptions = useSignal(view.uncommitted !== '')

  function apply(changes: Partial<View> = {}): void {
    const at = changes.at ?? placeOf(from, place.value)
    if (at === undefined) problem.value = from === 'time' ? timeProblem : 'The offset must be a whole number.'
    else {
      problem.value = ''
      changeView({ search: search.value, at, ...changes })
    }
  }
  function submit(event: Event): void {
    event.preventDefault()
    apply()
  }
  const field = (name: keyof View) => ({ value: view[name], onChange: (value: string) => apply({ [name]: value }) })

  return (
    <form class="record-controls" aria-label="Choose records" onSubmit={submit}>
      <div class="toolbar">
        <Segments
          label="Start at"
          options={starts}
          value={from}
          onChange={(start) => apply({ from: start, at: '', ...(start === 'key' && { partition: '' }) })}
        />
        {needsPlace(view) && <PlaceField from={from} place={place} problem={problem.value} />}
        <PartitionSelect partitions={topic.partitions} {...field('partition')} />
        <div class="toolbar limits" hidden={from === 'live'}>
          <Select label="Scan limit" options={budgets} {...field('look')} />
          <Select label="Show" options={counts} {...field('show')} />
        </div>
      </div>
      <div class="toolbar">
        <SearchField label="Filter" placeholder="text, status = failed and total > 100, /pattern/" {...bound(search)} />
        <Select hideLabel label="Where to search" options={scopes} {...field('scope')} />
        <Button submit>Search</Button>
        <Button
          kind="quiet"
          icon="settings"
          expanded={hasOptions.value}
          onClick={() => (hasOptions.value = !hasOptions.value)}
        >
          Options
        </Button>
      </div>
      {hasOptions.value && <Options topic={topic.name} view={view} />}
    </form>
  )
}

/** Converts typed input to the format used in the URL. Returns undefined if the input cannot be parsed. */
function placeOf(from: string, typed: string): string | undefined {
  if (typed === '' || from === 'key') return typed
  if (from === 'time') return typedTime(typed)?.toString()
  return /^\d+$/.exec(typed.replaceAll(/[\s,]/g, ''))?.[0]
}

function PlaceField(props: { readonly from: string; readonly place: Signal<string>; readonly problem: string }) {
  const { from, place, problem } = props
  const label = { time: `From (${zoneText()})`, offset: 'From offset' }[from] ?? 'Exact key'
  return (
    <div class="place">
      <TextField
        label={label}
        numeric={from === 'offset'}
        placeholder={from === 'time' ? '15 min ago' : ''}
        error={problem || undefined}
        {...bound(place)}
      />
    </div>
  )
}

function Options({ topic, view }: { readonly topic: string; readonly view: View }) {
  return (
    <div class="toolbar options">
      {(['key', 'value'] as const).map((side) => (
        <Select key={side} label={`Read ${side}s as`} options={formats} {...bound(readAs(topic, side))} />
      ))}
      <Checkbox
        label="Include uncommitted and aborted records"
        value={view.uncommitted !== ''}
        onChange={(isOn) => changeView({ uncommitted: isOn ? 'true' : '' })}
      />
    </div>
  )
}
