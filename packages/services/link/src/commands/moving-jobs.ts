import { KafkaError, unlessFailed } from '@gregor/client'
import { connectorNameOf, copiedJobsOf, jobNameOf, type Link, type LinkedJob, linkOfJob } from '@gregor/metadata'
import { haltAtSource, halterOf, readJobOffer } from '../served/jobs.ts'
import type { Source } from '../source.ts'
import { PERMISSIONS_STEP, planJobs } from '../state/jobs/plan-jobs.ts'
import { atSource, type CommandContext, problemOf, refuseIfAny, requireLink, wait } from './context.ts'
import type { Promotion } from './drain.ts'
import { namesOf, selectReadOnly } from './mirrors.ts'

/** How long a promotion waits for the link to pick up a new job. After that, the job is a difference. */
const NEW_JOBS_MS = 5000

async function readPlan(context: CommandContext, source: Source, link: Link) {
  const offer = context.jobs && (await readJobOffer(context, source, link))
  if (offer === undefined || offer.jobs.length === 0) return undefined
  const localJobs = new Set((await context.jobs!.list()).map(({ name }) => name))
  return { offer, ...planJobs(context.image, link, offer, localJobs) }
}

/** A new link starts with its jobs, so that their state is never behind the first copy of their output. */
export async function withFirstJobs(context: CommandContext, source: Source, link: Link): Promise<Link> {
  const entries = (await unlessFailed(readPlan(context, source, link)))?.entries ?? []
  return entries.length === 0 ? link : { ...link, jobs: entries }
}

/** Leaves the jobs out if this cluster cannot hold them. The link then reports why. */
export async function preparedFor({ jobs }: CommandContext, link: Link): Promise<Link> {
  if (link.jobs === undefined || (await unlessFailed(jobs!.prepare().then(() => true)))) return link
  return { ...link, jobs: undefined }
}

/** Waits until the link copies the source's jobs as they are now, so that a promotion selects their state too. */
export async function awaitNewJobs(context: CommandContext, source: Source, name: string): Promise<void> {
  const { image, clock } = context
  for (
    const deadlineMs = clock.monotonicMs() + NEW_JOBS_MS;
    clock.monotonicMs() < deadlineMs;
    await wait(context, 100)
  ) {
    const link = requireLink(context, name)
    const plan = await atSource(link, readPlan(context, source, link))
    const isMirrored = ({ name: job, stateTopic }: LinkedJob): boolean => {
      const { stateTopicId, activity } = plan!.offer.jobs.find((offered) => offered.name === job) ?? {}
      return stateTopicId === null ? activity !== 'running' : image.topicByName(stateTopic)?.id === stateTopicId
    }
    const isStored = JSON.stringify(plan?.entries ?? []) === JSON.stringify(copiedJobsOf(link))
    if (isStored && (plan?.entries ?? []).every(isMirrored)) return
    if (plan === undefined) return
  }
}

function movingJobs({ context, link, mirrors }: Promotion): LinkedJob[] {
  const topics = new Set(namesOf(mirrors))
  return copiedJobsOf(requireLink(context, link.name)).filter(({ stateTopic }) => topics.has(stateTopic))
}

/** Refuses a promotion after which a job would write to both clusters, or run in both. */
export async function checkJobs(promotion: Promotion): Promise<void> {
  const { context, source, link, mirrors } = promotion
  const moving = movingJobs(promotion)
  const topics = new Set(namesOf(mirrors))
  const waiting = new Set(namesOf(selectReadOnly(context, link.name, {})))
  const split = copiedJobsOf(requireLink(context, link.name)).filter(
    (job) => !moving.includes(job) && waiting.has(job.stateTopic) && job.topics.some((topic) => topics.has(topic))
  )
  refuseIfAny(
    split.flatMap(({ name, stateTopic, topics: own }) =>
      problemOf(
        [...own, stateTopic].filter((topic) => waiting.has(topic) && !topics.has(topic)),
        'job-split',
        `job ${name} can move only together with these topics`,
        `Promote them in the same command. The name ${stateTopic} selects all of them.`
      )
    )
  )
  if (moving.length === 0) return
  const offer = await atSource(link, readJobOffer(context, source, link))
  const mayRun = ({ name }: LinkedJob): boolean => {
    const job = offer?.jobs.find((offered) => offered.name === name)
    return job === undefined ? offer === undefined || offer.hiddenTopics !== undefined : job.activity === 'running'
  }
  refuseIfAny(
    problemOf(
      offer?.mayHalt === true ? [] : moving.filter(mayRun).map(({ name }) => name),
      'jobs-running',
      'these jobs would run in both clusters, because the link cannot pause them at the source',
      offer === undefined ? 'Complete the upgrade of the source.' : PERMISSIONS_STEP
    )
  )
}

/** Pauses the jobs that move at the source. If the promotion fails, the link's next round resumes them. */
export async function haltJobs(promotion: Promotion): Promise<void> {
  const { context, source, link } = promotion
  const names = movingJobs(promotion).map(({ name }) => name)
  if (names.length === 0 || (await atSource(link, readJobOffer(context, source, link)))?.mayHalt === false) return
  if ((await atSource(link, haltAtSource(context, source, link.name, names, true))) === undefined)
    throw new KafkaError('a broker of the source is too old to pause jobs')
}

/** A dry run pauses no job, so it does not expect the topics that jobs write to be quiet. */
export function withoutJobOutputs(promotion: Promotion): Promotion {
  const written = movingJobs(promotion).flatMap((job) => [
    job.stateTopic,
    ...job.rejects,
    ...(job.isSink ? [] : job.topics)
  ])
  return { ...promotion, mirrors: promotion.mirrors.filter(({ topic }) => !written.includes(topic)) }
}

/**
 * Returns the jobs of a link after the reversal of these topics. The jobs that the other cluster took over with them, which
 * its link lists in `theirs`, become copies here.
 */
export async function reversedJobs(
  { jobs, image }: CommandContext,
  link: string,
  theirs: readonly LinkedJob[],
  topics: readonly string[]
): Promise<LinkedJob[] | undefined> {
  const known = image.links.get(link)?.jobs
  const isReversed = (topic: string): boolean => topics.includes(topic)
  // The other cluster may have deleted the job or replaced its state since, or deleted its link.
  const moved = theirs.filter((job) => job.hasMoved && [job.stateTopic, ...job.topics].some(isReversed))
  const unlisted = topics.flatMap((stateTopic) => {
    const name = jobNameOf(stateTopic) ?? connectorNameOf(stateTopic)
    if (name === undefined || moved.some((job) => job.name === name)) return []
    return { name, id: '', stateTopic, topics: [], rejects: [], isSink: false }
  })
  if (jobs === undefined || moved.length + unlisted.length === 0) return known && [...known]
  const ids = new Map((await jobs.list()).map(({ name, id }) => [name, id]))
  // A job that was created here in the meantime is another job, unless it continues the same state.
  const isSame = ({ name, id, stateTopic }: LinkedJob): boolean =>
    (ids.get(name) ?? id) === id || isReversed(stateTopic)
  const added = [...moved, ...unlisted].filter(isSame).map((job) => ({ ...job, hasMoved: undefined }))
  return [...(known ?? []).filter(({ name }) => !added.some((job) => job.name === name)), ...added]
}

/** The jobs that become copies must have ended before their offsets are rewound and their topics are compared. */
export async function haltOwnJobs(context: CommandContext, link: Link): Promise<void> {
  const names = copiedJobsOf(link).flatMap(({ name }) => (linkOfJob(context.image, name) ? [] : name))
  if (names.length === 0) return
  await context.jobs!.prepare()
  await context.jobs!.halt(names, halterOf(context, link.name), true)
}
