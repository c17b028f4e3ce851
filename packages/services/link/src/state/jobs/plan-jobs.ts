import type { JobOffer, OfferedJob, OfferedTopic } from '@gregor/admin/jobs'
import type { BrokerId } from '@gregor/base'
import { copiedJobsOf, isReadOnly, type Link, type LinkedJob, linkOfJob, type MetadataImage } from '@gregor/metadata'
import { nameMatcher, topicMatcher } from '../select-topics.ts'
import { type Problem, someOf } from '../task.ts'

export interface JobPlan {
  /** The jobs that the link copies from now on. */
  readonly entries: LinkedJob[]
  /** This cluster's own jobs with the name of a sink of the source, whose offsets must not replace theirs. */
  readonly namesakes: LinkedJob[]
  readonly differences: Problem[]
}

type Obstacle = readonly [reason: string, nextStep: string]

const namesOf = (topics: readonly OfferedTopic[]): string[] => topics.map(({ name }) => name)

export const PERMISSIONS_STEP =
  "At the source, grant the link's user Alter on the cluster, Read and DescribeConfigs on the topics with the prefix __job., and Describe on the groups with the prefix connect-."

/** A difference concerns a single topic if the job moves with that topic alone. */
export const notCopied = (name: string, topics: readonly string[], [reason, nextStep]: Obstacle): Problem => ({
  code: 'job-not-copied',
  message: `Job ${name} is not copied, because ${reason}.`,
  nextStep,
  ...(topics.length === 1 && { topic: topics[0] })
})

/** Decides which of the source's jobs the link copies. `localJobs` has the names of all jobs of this cluster. */
export function planJobs(image: MetadataImage, link: Link, offer: JobOffer, localJobs: ReadonlySet<string>): JobPlan {
  const isSelected = topicMatcher({ ...link, jobs: undefined })
  const plan: JobPlan = { entries: [], namesakes: [], differences: [] }
  for (const job of offer.jobs) {
    const { name, id, stateTopic, isSink } = job
    const stored = link.jobs?.find((entry) => entry.name === name)
    const known = stored?.hasMoved ? undefined : stored
    const isOwn = known === undefined && (localJobs.has(name) || image.topicByName(stateTopic) !== undefined)
    if (stored?.hasMoved && stored.id === id) continue
    if (isOwn && (job.activity === 'copy' || job.definition === null)) continue
    if (isSink && stored === undefined && localJobs.has(name) && linkOfJob(image, name) === undefined)
      plan.namesakes.push({ name, id: '', stateTopic, topics: [], rejects: [], isSink, hasMoved: true })
    const used = namesOf([...job.inputs, ...job.outputs])
    const selected = used.filter(isSelected)
    // A job has no topics until it has found or written one.
    if (used.length > 0 ? selected.length === 0 : known === undefined && !link.topics.includes('*')) continue
    const topics = used.length > 0 ? namesOf(isSink ? job.inputs : job.outputs) : (known?.topics ?? [])
    const obstacle = lackOf(image, link, job) ?? (known ? undefined : conflictOf(image, link, job, localJobs))
    const lacking: Obstacle | undefined = job.isReadable
      ? undefined
      : ["the link's user may not read its state", PERMISSIONS_STEP]
    const reason = obstacle ?? lacking
    if (reason !== undefined)
      plan.differences.push(notCopied(name, topics.some(isSelected) ? topics : selected, reason))
    // A permission that is withdrawn for a while must not delete what was copied.
    if (reason === undefined || (obstacle === undefined && known !== undefined))
      plan.entries.push({ name, id, stateTopic, topics, rejects: namesOf(job.rejects), isSink })
  }
  if (offer.hiddenTopics === undefined) return plan
  plan.entries.push(...copiedJobsOf(link).filter(({ name }) => !offer.jobs.some((job) => job.name === name)))
  const hidden = offer.hiddenTopics.filter(isSelected)
  if (hidden.length > 0) {
    const message = `The jobs that use ${someOf(hidden)} are not copied, because the link's user may not see them.`
    plan.differences.push({ code: 'job-not-copied', message, nextStep: PERMISSIONS_STEP })
  }
  return plan
}

/** Returns what the job needs but would not find here. */
function lackOf(image: MetadataImage, link: Link, job: OfferedJob): Obstacle | undefined {
  const [isSelected, isExcluded] = [topicMatcher(link), nameMatcher(link.excludedTopics)]
  const lacking = (topics: readonly OfferedTopic[], isCopied: (name: string) => boolean): string[] =>
    namesOf(topics.filter(({ name, id }) => (image.topicByName(name)?.id ?? (isCopied(name) && id)) !== id))
  const missing = [
    ...lacking([...job.inputs, ...job.outputs], isSelected),
    ...lacking(job.rejects, (name) => !isExcluded(name))
  ]
  if (missing.length > 0)
    return [
      `the link does not copy ${someOf(missing)}`,
      'Add these topics to the link, or leave the job at the source.'
    ]
  if (job.isSink && link.groups.length === 0)
    return ['the link copies no group offsets', 'Let the link copy groups, or leave the job at the source.']
  if (job.broker !== undefined && !image.brokers.has(job.broker as BrokerId))
    return [
      `it uses the files of broker ${job.broker}, and this cluster has no broker with that id`,
      'Create the connector here after the change of sides, and set its offsets with `gregor connectors offsets`.'
    ]
  return undefined
}

/** Returns what in this cluster stands in the way of a new copy. */
function conflictOf(
  image: MetadataImage,
  link: Link,
  job: OfferedJob,
  localJobs: ReadonlySet<string>
): Obstacle | undefined {
  const other = linkOfJob(image, job.name)
  if (other !== undefined) return [`link ${other} copies a job with that name`, 'Give one of the jobs another name.']
  if (localJobs.has(job.name))
    return ['this cluster has its own job with that name', "To copy the source's job, delete the job here."]
  const isForeign = (name: string): boolean => {
    const topic = image.topicByName(name)
    const mirror = topic && image.mirrors.get(topic.id)
    return topic !== undefined && !(isReadOnly(mirror) && mirror.link === link.name)
  }
  if (isForeign(job.stateTopic))
    return [
      'this cluster has kept the state of an earlier job with that name',
      `Set gregor.protected=false on topic ${job.stateTopic} here, and delete that topic.`
    ]
  const moved = namesOf(job.isSink ? job.inputs : job.outputs).filter(isForeign)
  if (moved.length > 0 && (!job.isSink || moved.length === job.inputs.length))
    return [
      `this link no longer copies ${someOf(moved)}`,
      'Create the job in this cluster, and delete it at the source.'
    ]
  return undefined
}
