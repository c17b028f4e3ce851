import type { JobStatus } from '@gregor/admin/jobs'
import { capitalized } from '@gregor/base/format'
import { countText, Dash, path, sizeText, Status, type Tone } from '../../ui/index.ts'

interface Props {
  readonly job: JobStatus
}

const tones: Readonly<Record<JobStatus['state'], Tone>> = {
  starting: 'info',
  restoring: 'info',
  running: 'ok',
  failed: 'bad',
  stopping: 'info',
  paused: 'neutral',
  stopped: 'neutral',
  unknown: 'warn'
}

/** Returns one of the figures that the job's task reports while it runs. */
export function figureOf({ details }: JobStatus, name: string): number | undefined {
  const value = details[name]
  return typeof value === 'number' ? value : undefined
}

export function State({ job }: Props) {
  const percent = figureOf(job, 'restoredPercent')
  return (
    <Status tone={tones[job.state]}>
      {capitalized(job.state)}
      {job.state === 'restoring' && percent !== undefined && `, ${percent} %`}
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

export function Rejected({ job }: Props) {
  const records = figureOf(job, 'rejectedRecords')
  if (records === undefined) return <Dash />
  return records === 0 ? <>0</> : <a href={path`#/topics/${`${job.name}.rejected`}`}>{countText(records)}</a>
}
