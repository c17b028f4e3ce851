import type { MetadataImage } from '../types.ts'
import { isReadOnly } from './state.ts'
import type { Link, LinkedJob, PromotionPoint } from './types.ts'

/** The `gregor.version` level at which links copy jobs. An older broker would run the copy beside the original. */
export const LINKED_JOBS_LEVEL = 7

/** The jobs that still belong to the link's source. */
export const copiedJobsOf = ({ jobs = [] }: Pick<Link, 'jobs'>): LinkedJob[] => jobs.filter(({ hasMoved }) => !hasMoved)

/** Returns the link for which this cluster holds only a copy of the job. Such a job must not run or be changed here. */
export const linkOfJob = ({ links }: Pick<MetadataImage, 'links'>, job: string): string | undefined =>
  links.values().find((link) => copiedJobsOf(link).some(({ name }) => name === job))?.name

/** From `offsets` on, the cluster that took over a topic has other records than the one before it may have had. */
export interface Takeover {
  readonly atMs: number
  /** By partition. */
  readonly offsets: readonly number[]
}

/** Returns the changes of sides of a topic that this cluster remembers, oldest first. */
export function takeoversOf(image: MetadataImage, name: string): Takeover[] {
  const topic = image.topicByName(name)
  const mirror = topic && image.mirrors.get(topic.id)
  if (mirror === undefined) return []
  const at = (atMs: number | undefined, points: readonly PromotionPoint[] | undefined): Takeover[] =>
    atMs === undefined || points === undefined ? [] : [{ atMs, offsets: points.map(({ offset }) => offset) }]
  return [...at(mirror.takeoverAtMs, mirror.takeoverPoints), ...at(promotedAtOf(image, name), mirror.promotionPoints)]
}

/** When the topic last became writable, if it has been a mirror. Topics that changed sides together have the same time. */
export function promotedAtOf(image: MetadataImage, name: string): number | undefined {
  const topic = image.topicByName(name)
  const mirror = topic && image.mirrors.get(topic.id)
  const sinceMs = mirror?.sinceMs
  return isReadOnly(mirror) ? undefined : sinceMs
}
