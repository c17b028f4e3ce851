import { changesCluster, isSound, rejectionText } from '@gregor/sql/client'
import { Callout, countText, durationText, Message, Meter, plural, Sentence, sizeText, Status } from '../../ui/index.ts'
import { ResultView } from './result.tsx'
import type { Result, RunState } from './script-run.ts'

export function Outcome({ state }: { readonly state: RunState }) {
  const { phase, result, summaries, failure, isLive = false } = state
  const isRunning = phase === 'running'
  const rejections = state.progress && rejectionText(state.progress)
  return (
    <>
      {summaries.map(({ message, warnings }, index) => (
        <>
          {message !== undefined && (
            <Callout tone={isSound(summaries[index]!) ? 'ok' : 'bad'}>
              <Sentence value={message} /> <a href="#/jobs">Show the jobs</a>
            </Callout>
          )}
          {warnings.map((warning) => (
            <Message key={warning} tone="warn" value={warning} />
          ))}
        </>
      ))}
      {failure && (
        <Callout tone="bad">
          {failure.place && (
            <strong>
              Line {failure.place.line}, column {failure.place.before.length + 1}:{' '}
            </strong>
          )}
          <Sentence value={failure.message} />
        </Callout>
      )}
      {rejections && <Message tone="warn" value={rejections} />}
      {result?.isCut === true && <Message tone="warn" value={cutText(result, isLive)} />}
      {isRunning && !isLive && <Progress state={state} />}
      {result && (result.rows.length > 0 || phase === 'done' || (isLive && isRunning)) && (
        <div class={isLive && !isRunning ? 'stack stale' : 'stack'}>
          <ResultView result={result} empty={isRunning ? 'Waiting for rows…' : 'The result has no rows.'} />
        </div>
      )}
    </>
  )
}

function cutText({ rows, timeColumn }: Result, isLive: boolean): string {
  const kept = plural(rows.length, 'row')
  if (!isLive)
    return `The query was stopped after ${kept}, which is all that this page can hold. To get every row, use \`gregor sql --csv\`.`
  const which =
    timeColumn === undefined ? `${kept} that arrived or changed last` : `newest ${kept} by ${timeColumn.name}`
  return `This page keeps only the ${which}. The others are missing from the table and the chart.`
}

function Progress({ state: { progress } }: { readonly state: RunState }) {
  if (progress === undefined || progress.recordsTotal === 0) return null
  const { recordsRead, recordsTotal, bytesRead } = progress
  return (
    <Meter share={recordsRead / recordsTotal}>
      Read {countText(recordsRead)} of {plural(recordsTotal, 'record')} ({sizeText(bytesRead)})
    </Meter>
  )
}

/** The text changes only with the phase, because screen readers announce each change. */
export function RunStatus({ state }: { readonly state: RunState }) {
  const { phase, isLive, summaries, statement, result } = state
  const summary = summaries.at(-1)
  if (phase === 'running') return isLive === true ? <Status tone="ok">Following new records</Status> : <>Running…</>
  if (phase === 'failed') return <>{(result?.rows.length ?? 0) > 0 && 'Failed. The result is incomplete.'}</>
  if (phase === 'cancelled') {
    if (isLive === true) return <>Stopped. The result is no longer kept current.</>
    if (statement !== undefined && changesCluster(statement)) return <>Cancelled, but it may have taken effect.</>
    return <>Cancelled. {(result?.rows.length ?? 0) > 0 && 'The result is incomplete.'}</>
  }
  if (summary === undefined || summary.message !== undefined) return <>Done.</>
  const { rows, elapsedMs, recordsRead, bytesRead } = summary
  return (
    <>
      {plural(rows, 'row')} in {durationText(elapsedMs)}
      {recordsRead > 0 && `, from ${plural(recordsRead, 'record')} (${sizeText(bytesRead)})`}
    </>
  )
}
