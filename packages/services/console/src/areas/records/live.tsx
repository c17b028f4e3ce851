import { addCoverage, noCoverage, type TopicSummary } from '@gregor/console-api/responses'
import { signal, type Signal, useSignal } from '@preact/signals'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import { after, type ApiError, asApiError, Button, Empty, isVisible, plural, Status } from '../../ui/index.ts'
import { FilterNotes, type SearchFacts } from './filter-notes.tsx'
import { type Line, Notes, RecordTable } from './record-table.tsx'
import { eventsOf, isTransient, RETRY_MS } from './stream.ts'
import type { Question } from './view.ts'

interface TailState extends SearchFacts {
  readonly lines: readonly Line[]
  readonly notes: readonly string[]
  readonly seen: number
  readonly lastEventId?: string | undefined
  readonly error?: ApiError
}

const LINES_MAX = 1000

/** When a tab is paused or hidden, it closes its connection. It later resumes from the same position. */
export function Live({ topic, question }: { readonly topic: TopicSummary; readonly question: Question }) {
  const identity = JSON.stringify(question)
  const state = useMemo(() => signal<TailState>({ lines: [], notes: [], seen: 0, coverage: noCoverage() }), [identity])
  const isPaused = useSignal(false)
  const isOn = !isPaused.value && isVisible.value
  useLayoutEffect(() => {
    const running = new AbortController()
    if (isOn) void follow(topic.name, question, state, running.signal)
    return () => running.abort()
  }, [state, isOn])
  const { lines, notes, seen, error } = state.value
  return (
    <div class="stack results live">
      <div class="row result-bar">
        <p class="row">
          <span role="status">{isOn ? <Connection state={state.value} /> : <Status>Paused</Status>}</span>
          <span class="muted">· {plural(seen, 'record')} so far</span>
        </p>
        <Button small icon={isOn ? 'pause' : 'play'} onClick={() => (isPaused.value = isOn)}>
          {isOn ? 'Pause' : 'Resume'}
        </Button>
      </div>
      <FilterNotes {...state.value} />
      <Notes notes={notes} error={error} />
      {lines.length === 0 ? (
        <Empty title="Waiting for records">New records appear here as they are written.</Empty>
      ) : (
        <RecordTable key={identity} topic={topic} rows={lines} onTouch={() => (isPaused.value = true)} />
      )}
    </div>
  )
}

function Connection({ state: { error, lastEventId } }: { readonly state: TailState }) {
  if (error !== undefined && !isTransient(error)) return <Status tone="bad">Ended</Status>
  return error === undefined && lastEventId !== undefined ? (
    <Status tone="ok">Following</Status>
  ) : (
    <Status>Connecting</Status>
  )
}

async function follow(topic: string, question: Question, state: Signal<TailState>, abort: AbortSignal): Promise<void> {
  const body = { ...question, lastEventId: state.peek().lastEventId }
  const before = state.peek().coverage
  try {
    for await (const { id, data } of eventsOf('tail', topic, body, abort)) {
      const { rows, skipped, notes, filter } = data
      const coverage = addCoverage(before, data.coverage)
      const lines = [...rows, ...(skipped === null ? [] : [skipped]), ...state.peek().lines].slice(0, LINES_MAX)
      state.value = { lines, notes, filter, coverage, seen: state.peek().seen + rows.length, lastEventId: id }
    }
  } catch (thrown) {
    if (abort.aborted) return
    const error = asApiError(thrown)
    state.value = { ...state.peek(), error }
    if (isTransient(error)) after(RETRY_MS, () => void follow(topic, question, state, abort))
  }
}
