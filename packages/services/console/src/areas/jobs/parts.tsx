import type { JobStatus } from '@gregor/admin/jobs'
import { capitalized } from '@gregor/base/format'
import { Callout, countText, Dash, path, Sentence, sizeText, Status, type Tone } from '../../ui/index.ts'

/** The status of a connector has these fields too. */
interface Props {
  readonly job: Pick<JobStatus, 'state' | 'broker' | 'lag' | 'error' | 'details'>
}

const tones: Readonly<Record<JobStatus['state'], Tone>> = {
  starting: 'info',
  restoring: 'info',
  building: 'info',
  running: 'ok',
  failed: 'bad',
  stopping: 'info',
  paused: 'neutral',
  stopped: 'neutral',
  unknown: 'warn'
}

/** Returns one of the statistics that the job's task reports while it runs. */
export function figureOf({ details }: Props['job'], name: string): number | undefined {
  const value = details[name]
  return typeof value === 'number' ? value : undefined
}

export function State({ job }: Props) {
  const percent = figureOf(job, job.state === 'building' ? 'builtPercent' : 'restoredPercent')
  return (
    <Status tone={tones[job.state]}>
      {capitalized(job.state)}
      {(job.state === 'restoring' || job.state === 'building') && percent !== undefined && `, ${percent} %`}
    </Status>
  )
}

export const Broker = ({ job: { broker } }: Props) =>
  broker === null ? <Dash /> : <a href={path`#/brokers/${broker}`}>Broker {broker}</a>

export const Lag = ({ job: { lag } }: Props) => (lag === null ? <Dash /> : <>{countText(lag)}</>)

export function StateSize({ job }: Props) {
  const bytes = figureOf(job, 'stateBytes')
  return bytes === undefined ? <Dash /> : <>{sizeText(bytes)}</>
}

export function Rejected({ job }: { readonly job: JobStatus }) {
  const records = figureOf(job, 'rejectedRecords')
  if (records === undefined) return <Dash />
  return records === 0 ? <>0</> : <a href={path`#/topics/${`${job.name}.rejected`}`}>{countText(records)}</a>
}

export function LastError({ job: { state, error } }: Props) {
  if (error === null) return null
  return (
    <Callout tone={state === 'failed' ? 'bad' : 'warn'}>
      <strong>{state === 'running' ? 'Running again after this error:' : 'Last error:'}</strong>{' '}
      <Sentence value={error} />
    </Callout>
  )
}
