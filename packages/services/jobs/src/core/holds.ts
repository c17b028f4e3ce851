import { linkOfJob, type MetadataImage, promotedAtOf } from '@gregor/metadata'
import type { StoredJob } from '../job.ts'
import { stateTopicOf } from './names.ts'

/** Explains why this cluster has only a copy of the job, if that is so. */
export function whyCopy(image: MetadataImage, name: string): string | undefined {
  const link = linkOfJob(image, name)
  return (
    link &&
    `Job ${name} is a copy that link ${link} keeps up to date. It cannot run or be changed here until its topics are promoted or failed over.`
  )
}

export const whyIncomplete = ({ name, lacksSecrets = [] }: StoredJob): string | undefined =>
  lacksSecrets.length === 0
    ? undefined
    : `Job ${name} was copied without its secrets, and stays paused until you set ${lacksSecrets.join(', ')} with \`gregor connectors update ${name}\`.`

/** Explains why the job must not run here, whatever its target is. */
export const whyHeld = (image: MetadataImage, job: StoredJob): string | undefined =>
  [whyCopy(image, job.name), whyIncomplete(job)].filter(Boolean).join(' ') || undefined

/** Explains a pause that no user has asked for. */
export const whyPaused = (image: MetadataImage, job: StoredJob): string | undefined =>
  whyHeld(image, job) ??
  (job.haltedBy &&
    `Job ${job.name} was paused by link ${job.haltedBy.link}, because its topics moved to another cluster. Resume it only if it does not run there.`)

/**
 * A link truncates a state topic and fills it again without changing its id. The files from before a change of sides
 * would then pass for up to date, on any broker that once ran the job.
 */
export function cacheIdOf(image: MetadataImage, job: StoredJob): string {
  const promotedAtMs = promotedAtOf(image, stateTopicOf(job))
  return promotedAtMs === undefined ? job.id : `${job.id}_${promotedAtMs}`
}
