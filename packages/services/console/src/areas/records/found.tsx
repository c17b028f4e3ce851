import type { RecordRange, TopicSummary } from '@gregor/console-api/responses'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import {
  Button,
  type ButtonProps,
  countText,
  Empty,
  Loading,
  Message,
  Meter,
  path,
  plural,
  query,
  roughCountText,
  Sentence,
  setQuery,
  Time,
  useResource
} from '../../ui/index.ts'
import { FilterNotes } from './filter-notes.tsx'
import { Notes, RecordTable } from './record-table.tsx'
import { endsLater } from './ranges.ts'
import { SaveButton } from './save-records.tsx'
import { Search, type SearchState } from './search.ts'
import { changeView, type Question } from './view.ts'

interface Props {
  readonly topic: TopicSummary
  readonly question: Question
  /** Undefined while the range is being computed. */
  readonly range: string | undefined
  /** True if some records are missing from the range because a leader did not respond or a transaction is open. */
  readonly hasGaps: boolean
}

const pauses: Partial<Record<NonNullable<SearchState['stop']>, string>> = {
  budget: 'paused at the scan limit',
  stopped: 'stopped',
  unreadable: 'the remaining records cannot be read now',
  replaced: 'paused because you started another search',
  busy: 'paused because two other searches are running on this broker'
}

export function Found({ topic, question, range, hasGaps }: Props) {
  const identity = JSON.stringify([question, range])
  const search = useMemo(() => new Search(topic.name, question, range ?? ''), [identity])
  useLayoutEffect(() => {
    if (range !== undefined) search.resume()
    return () => search.stop()
  }, [search])
  const top = useRef<HTMLDivElement>(null)
  const state = search.state.value
  const { rows, stop, rest } = state
  const whole = query.value.get('whole') ?? range ?? ''
  function turnPage(): void {
    setQuery({ range: rest, whole }, { replace: false })
    top.current?.focus()
  }
  return (
    <div class="stack results" ref={top} tabIndex={-1}>
      <div class="row result-bar">
        <Progress state={state} order={question.order} />
        {rows.length > 0 && (
          <SaveButton topic={topic.name} question={question} range={whole} rows={rows} hasGaps={hasGaps} />
        )}
        <Button small {...nextStep(search)} />
      </div>
      <FilterNotes {...state} />
      <Notes notes={state.notes} error={state.error} />
      {rows.length === 0 && stop === 'end' && <NewerRecords topic={topic} question={question} range={whole} />}
      {rows.length > 0 && <RecordTable key={identity} topic={topic} rows={rows} />}
      {rows.length === 0 && state.error === undefined && (
        <Nothing state={state} question={question} hasGaps={hasGaps} />
      )}
      {stop === 'full' && (
        <div class="more">
          <Button onClick={turnPage}>{question.order === 'newest' ? 'Older' : 'Newer'} records</Button>
        </div>
      )}
    </div>
  )
}

/** The same button is used for every step, so that it keeps the focus. */
function nextStep(search: Search): ButtonProps {
  const { stop, error } = search.state.value
  if (stop === undefined) return { icon: 'pause', children: 'Stop', onClick: () => search.stop() }
  if (stop in pauses && error?.status !== 400)
    return { kind: 'primary', icon: 'play', children: 'Continue', onClick: () => search.resume() }
  return { icon: 'refresh', children: 'Refresh', onClick: () => changeView() }
}

const amountText = (count: bigint): string => (count < 100_000n ? countText(count) : roughCountText(count))

function Progress({ state, order }: { readonly state: SearchState; readonly order: string }) {
  const { rows, passed, left, reachedMs, stop } = state
  const pause = stop && state.error?.status !== 400 && pauses[stop]
  return (
    <p class="muted" role="status" aria-busy={stop === undefined}>
      <strong>{plural(rows.length, 'record')}</strong>
      {rows.length > 1 && `, ${order} first`}
      {passed + left > 0n && ` · read ${amountText(passed)} of ${amountText(passed + left)}`}
      {reachedMs !== null && left > 0n && (
        <>
          , to <Time ms={reachedMs} />
        </>
      )}
      {pause && ` · ${pause}`}
    </p>
  )
}

/** An empty result must not suggest that a record does not exist if the range is old, for example from a link. */
function NewerRecords({ topic, question, range }: Pick<Props, 'topic' | 'question'> & { readonly range: string }) {
  const { data } = useResource<RecordRange>(path`topics/${topic.name}/records/range`, { body: question, everyMs: 0 })
  if (data === undefined || !endsLater(data.range, range)) return null
  return (
    <Message tone="warn" value='The topic has newer records, which were not read. Click "Refresh" to include them.' />
  )
}

function Nothing({ state, question, hasGaps }: Pick<Props, 'question' | 'hasGaps'> & { readonly state: SearchState }) {
  const { stop, passed, left, filter, coverage } = state
  if (stop === undefined && passed === 0n) return <Loading />
  if (stop !== 'end') {
    return (
      <Empty title="Nothing found so far">
        <Meter share={Number(passed) / Number(passed + left)}>
          {stop === undefined ? 'Searching…' : 'Click "Continue" to resume the search from the same position.'}
        </Meter>
      </Empty>
    )
  }
  if (query.value.has('whole')) return <Empty title="No more records" />
  if (hasGaps || coverage.skipped + coverage.undecoded > 0)
    return (
      <Empty title="Nothing found in the records that could be read">
        Some records could not be read or decoded. The notes above give the reason.
      </Empty>
    )
  if (filter?.problem !== undefined)
    return <Empty title="The filter was not understood">No record contains the filter as literal text either.</Empty>
  if ('key' in question || question.search !== null) {
    const absent = filter?.fields.filter((field) => !coverage.fields.includes(field)) ?? []
    const hints = absent.map((field) => ` No record has a field \`${field}\`.`)
    return (
      <Empty title="No matching records in this range">
        <Sentence value={`The search has read the whole range.${hints.join('')}`} />
      </Empty>
    )
  }
  return <Empty title="No records in this range">They were deleted, compacted or aborted.</Empty>
}
