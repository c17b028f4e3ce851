import { isDeepStrictEqual } from 'node:util'
import type { JobOffer, OfferedJob } from '@gregor/admin/jobs'
import { KafkaError } from '@gregor/client'
import { connectorNameOf, copiedJobsOf, jobNameOf, type Link, type LinkedJob } from '@gregor/metadata'
import type { JobPorts, LinkPorts } from '../../ports.ts'
import { haltAtSource, readJobOffer } from '../../served/jobs.ts'
import { topicMatcher } from '../select-topics.ts'
import { locally, type Problem, ProblemError, type Round, someOf, type Task } from '../task.ts'
import { notCopied, planJobs } from './plan-jobs.ts'

/** The link's other task creates the mirror of a state topic in its next round. */
const MIRROR_WAIT_MS = { max: 2000, poll: 20 }
/** A source that cannot describe its jobs is asked for its topics only in every so many rounds. */
const LISTING_ROUNDS = 10

/** Copies the definitions of the source's jobs, and tells the other tasks which state topics and groups to copy. */
export class JobCopier implements Task {
  readonly intervalMs = 1000
  readonly #ports: LinkPorts
  #differences: readonly Problem[] = []
  #unanswered = 0

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  isNeeded = (link: Link): boolean => link.state === 'running' && this.#ports.jobs !== undefined

  differences = (): readonly Problem[] => this.#differences

  async run(round: Round): Promise<Problem[]> {
    const { image } = this.#ports
    const offer = await readJobOffer(this.#ports, round.source, round.link)
    if (offer === undefined) {
      if (this.#unanswered++ % LISTING_ROUNDS === 0 || round.finalTopics)
        this.#differences = await jobsOfOldSource(round)
      return []
    }
    this.#unanswered = 0
    const link = image.links.get(round.link.name)
    if (link === undefined || link.state === 'ended') return []
    const isIdle = offer.jobs.length + copiedJobsOf(link).length === 0 && offer.hiddenTopics === undefined
    this.#differences = isIdle ? [] : await locally('copy the jobs', this.#copy({ ...round, link }, offer))
    await this.#checkHalts(round, offer)
    return []
  }

  get #jobs(): JobPorts {
    return this.#ports.jobs!
  }

  /** Read again before each step, because a failover can take a job over at any time. */
  #entryOf(link: string, name: string): LinkedJob | undefined {
    return this.#ports.image.links.get(link)?.jobs?.find((entry) => entry.name === name)
  }

  #isCopied(link: string, name: string): boolean {
    const entry = this.#entryOf(link, name)
    return entry !== undefined && !entry.hasMoved
  }

  async #copy(round: Round, offer: JobOffer): Promise<Problem[]> {
    const { image, change } = this.#ports
    const { link } = round
    const localJobs = new Set((await this.#jobs.list()).map(({ name }) => name))
    const plan = planJobs(image, link, offer, localJobs)
    const { differences, namesakes } = plan
    let { entries } = plan
    const before = copiedJobsOf(link)
    const added = entries.filter(({ name }) => !before.some((entry) => entry.name === name))
    try {
      if (added.length > 0) await this.#jobs.prepare()
    } catch (error) {
      differences.push(...added.map((entry) => refused(entry, error)))
      entries = entries.filter((entry) => !added.includes(entry))
    }
    const offered = new Map(offer.jobs.map((job) => [job.name, job]))
    // The entry is what keeps a copy from running, so it is stored before the copy, and removed after it.
    for (const { name, stateTopic } of before) {
      const next = entries.find((entry) => entry.name === name)
      if (next?.stateTopic !== stateTopic && this.#isCopied(link.name, name)) await this.#jobs.remove(name)
      const [id, sourceId] = [image.topicByName(stateTopic)?.id, offered.get(name)?.stateTopicId]
      const isStale = next?.stateTopic !== stateTopic || (typeof sourceId === 'string' && sourceId !== id)
      if (isStale && id !== undefined && this.#isCopied(link.name, name)) await this.#jobs.removeState(stateTopic)
    }
    if (namesakes.length > 0 || !isDeepStrictEqual(entries, before))
      await change({ kind: 'copy-jobs', link: link.name, jobs: [...entries, ...namesakes] })
    const deadlineMs = this.#ports.clock.monotonicMs() + MIRROR_WAIT_MS.max
    for (const entry of entries) {
      const job = offered.get(entry.name)
      if (job !== undefined) differences.push(...(await this.#store(round, entry, job, localJobs, deadlineMs)))
    }
    return differences
  }

  async #store(round: Round, entry: LinkedJob, job: OfferedJob, localJobs: ReadonlySet<string>, deadlineMs: number) {
    const { image, clock } = this.#ports
    const { name, stateTopic, topics } = entry
    const { link, source, finalTopics } = round
    const hasState = (): boolean => (image.topicByName(stateTopic)?.id ?? null) === job.stateTopicId
    while (!hasState() && clock.monotonicMs() < deadlineMs && !source.stopping.aborted)
      await source.pause(MIRROR_WAIT_MS.poll)
    // Without its state, the job would do all of its work again after a failover.
    if (!hasState() || (job.stateTopicId === null && job.activity === 'running'))
      return [notCopied(name, topics, [`topic ${stateTopic} has no mirror yet`, 'Wait a few seconds.'])]
    const current = this.#entryOf(link.name, name)
    if (current === undefined || (current.hasMoved && localJobs.has(name))) return []
    try {
      const lacking = await this.#jobs.store(job)
      return lacking.length === 0 ? [] : [lacksSecrets(entry, lacking)]
    } catch (error) {
      if (finalTopics?.has(stateTopic) === true && localJobs.has(name)) throw error
      return [refused(entry, error)]
    }
  }

  /** Resumes the jobs that a failed promotion has paused. A final round confirms that those which move are paused. */
  async #checkHalts({ link, source, finalTopics }: Round, { jobs }: JobOffer): Promise<void> {
    const { image } = this.#ports
    const stateOf = (name: string): string => {
      const topic = image.topicByName(name)
      return (topic && image.mirrors.get(topic.id)?.state) ?? ''
    }
    const namesOf = (activity: OfferedJob['activity'], test: (entry: LinkedJob) => boolean): string[] =>
      copiedJobsOf(image.links.get(link.name) ?? {})
        .filter((entry) => jobs.some((job) => job.name === entry.name && job.activity === activity) && test(entry))
        .map(({ name }) => name)
    if (finalTopics === undefined) {
      const halted = namesOf('halted', ({ stateTopic }) =>
        ['copying', 'paused', 'stopped'].includes(stateOf(stateTopic))
      )
      if (halted.length > 0) await haltAtSource(this.#ports, source, link.name, halted, false)
      return
    }
    const running = namesOf('running', ({ stateTopic, topics }) =>
      [stateTopic, ...topics].some((topic) => stateOf(topic) === 'promoting')
    )
    const message = `These jobs were created or resumed at the source during the promotion: ${someOf(running)}.`
    if (running.length > 0) throw new ProblemError({ code: 'jobs-running', message, nextStep: 'Try again.' })
  }
}

function refused({ name, topics }: LinkedJob, error: unknown): Problem {
  if (!(error instanceof KafkaError)) throw error
  const reason = `this cluster could not store it: ${error.message.replace(/\.$/, '')}`
  return notCopied(name, topics, [reason, 'The link keeps trying.'])
}

const lacksSecrets = ({ name, topics }: LinkedJob, keys: readonly string[]): Problem => ({
  code: 'job-lacks-secrets',
  message: `Connector ${name} is copied without ${keys.join(', ')}, and will stay paused. The source gives secrets only to a user who has logged in and has Alter on the cluster.`,
  nextStep: `Set the secrets here with \`gregor connectors update ${name}\`, or use secret references at the source.`,
  ...(topics.length === 1 && { topic: topics[0] })
})

/** Gregor 0.3.0 shows its jobs only through their state topics. A query's output has the name of the query. */
async function jobsOfOldSource({ link, source }: Round): Promise<Problem[]> {
  const isSelected = topicMatcher(link)
  const obstacle = ['the source runs a release that cannot give its jobs', 'Upgrade the source.'] as const
  return (await source.cluster.metadata(null)).topics.flatMap(({ name }) => {
    const [query, connector] = [jobNameOf(name ?? ''), connectorNameOf(name ?? '')]
    if (copiedJobsOf(link).some(({ stateTopic }) => stateTopic === name)) return []
    if (connector !== undefined) return notCopied(connector, [], obstacle)
    return query !== undefined && isSelected(query) ? notCopied(query, [query], obstacle) : []
  })
}
