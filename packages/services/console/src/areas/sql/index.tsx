import type { TopicList } from '@gregor/console-api/responses'
import { Completer, splitStatements } from '@gregor/sql/client'
import { useSignal } from '@preact/signals'
import { useEffect, useLayoutEffect, useMemo } from 'preact/hooks'
import { api, bound, Button, Checkbox, Page, type Pages, preference, query, setQuery } from '../../ui/index.ts'
import { type Drafts, textAt, withoutRun, withTyped } from './drafts.ts'
import { Editor } from './editor.tsx'
import { Outcome, RunStatus } from './outcome.tsx'
import { runSql } from './requests.ts'
import { ScriptRun } from './script-run.ts'

export const pages: Pages = { '/sql': Sql }

const newCompleter = (): Completer =>
  new Completer({
    topics: async () =>
      (await api.get<TopicList>('topics')).topics.flatMap(({ name, isInternal }) => (isInternal ? [] : name)),
    run: (sql) => runSql(sql, false)
  })

const storedDrafts = preference<string>('sql-drafts', '[]', 'sessionStorage')
const drafts = (): Drafts => JSON.parse(storedDrafts.peek()) as Drafts
const keep = (changed: Drafts): void => void (storedDrafts.value = JSON.stringify(changed))

/** Run turns into Cancel, and back, between the two clicks of a double click. */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation()
}

/**
 * The URL contains the statements, so that they can be shared. Opening a link never runs them, because they may include
 * a DROP.
 */
function Sql() {
  const script = useSignal('')
  const isLive = useSignal(false)
  const run = useSignal<ScriptRun | undefined>(undefined)
  const completer = useMemo(newCompleter, [])
  const parameters = query.value
  // A text area converts all line breaks to line feeds. Do the same here, so that error positions match its text.
  const shared = (parameters.get('q') ?? '').replaceAll(/\r\n?/g, '\n')
  // A plain effect runs after the page is drawn. It would overwrite anything typed by then, and Run would be disabled.
  useLayoutEffect(() => {
    script.value = textAt(drafts(), shared)
    isLive.value = parameters.has('live')
    const shown = run.peek()
    if (shown?.script === script.peek() && shown.isLive === isLive.peek()) return
    // The address has changed, for example with Back, so the result belongs to another query.
    shown?.cancel()
    run.value = undefined
  }, [parameters, shared, script, isLive, run])
  useEffect(() => () => run.peek()?.cancel(), [])

  const state = run.value?.state.value
  const isRunning = state?.phase === 'running'
  const isEmpty = splitStatements(script.value).length === 0
  function type(text: string): void {
    keep(withTyped(drafts(), shared, text))
    script.value = text
  }
  function start(): void {
    if (isEmpty) return
    run.value?.cancel()
    keep(withoutRun(drafts(), script.value))
    setQuery({ q: script.value, live: isLive.value || undefined }, { replace: false })
    run.value = new ScriptRun(script.value, isLive.value)
    void run.value.run().then(() => completer.forget())
  }
  const errorAt = run.value?.script === script.value ? state?.failure?.place?.index : undefined
  return (
    <Page title="SQL" summary="Every topic is a table. A live query keeps its result current as records arrive.">
      <div class="stack sql">
        <Editor value={script.value} onChange={type} onRun={start} completer={completer} errorAt={errorAt} />
        <div class="toolbar">
          <span onClickCapture={ignoreSecondClick}>
            <Button
              kind={isRunning ? 'plain' : 'primary'}
              icon={isRunning ? 'close' : 'play'}
              disabled={isEmpty && !isRunning}
              onClick={isRunning ? () => run.value?.cancel() : start}
            >
              {isRunning ? (state.isLive === true ? 'Stop' : 'Cancel') : 'Run'}
            </Button>
          </span>
          <Checkbox label="Live" {...bound(isLive)} disabled={isRunning} />
          <span role="status" class="muted">
            {state && <RunStatus state={state} />}
          </span>
        </div>
        {state && <Outcome state={state} />}
      </div>
    </Page>
  )
}
