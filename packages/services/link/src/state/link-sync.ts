import type { Link, StrandedRange } from '@gregor/metadata'
import { linkMetrics } from '../metric-table.ts'
import type { LinkContext } from '../parts.ts'
import type { SyncReport } from '../reports.ts'
import { compareState, type StateComparison } from '../verify/compare-state.ts'
import { AclCopier } from './acl-copier.ts'
import { FailoverWatch } from './failover-watch.ts'
import { JobCopier } from './jobs/job-copier.ts'
import { KnownDifferences } from './known-differences.ts'
import { GroupConfigCopier } from './group-config-copier.ts'
import { LateCommits } from './offsets/late-commits.ts'
import { OffsetCopier } from './offsets/offset-copier.ts'
import { SchemaCopier } from './schema-copier.ts'
import { UserCopier } from './settings/user-copier.ts'
import { strandedProblems, strandedRanges } from './stranded.ts'
import type { Comparison } from './task.ts'
import { TaskRunner } from './task-runner.ts'
import { TopicCopier } from './topic-copier.ts'

/** Runs all tasks of one link. */
export class LinkSync {
  readonly #context: LinkContext
  readonly #link: string
  readonly #startMs: number
  readonly #users: UserCopier
  readonly #offsets: OffsetCopier
  readonly #differences: KnownDifferences
  readonly #runners: Readonly<Record<'topics' | 'offsets', TaskRunner> & Record<string, TaskRunner>>

  constructor(context: LinkContext, link: string) {
    this.#context = context
    this.#link = link
    this.#startMs = context.clock.monotonicMs()
    const topics = new TopicCopier(context)
    const acls = new AclCopier(context)
    this.#users = new UserCopier(context, () => acls.users)
    this.#offsets = new OffsetCopier(context, topics.isRejected)
    this.#runners = {
      topics: new TaskRunner(context, link, topics),
      acls: new TaskRunner(context, link, acls),
      users: new TaskRunner(context, link, this.#users),
      schemas: new TaskRunner(context, link, new SchemaCopier(context)),
      groupConfigs: new TaskRunner(context, link, new GroupConfigCopier(context)),
      jobs: new TaskRunner(context, link, new JobCopier(context)),
      offsets: new TaskRunner(context, link, this.#offsets),
      lateCommits: new TaskRunner(context, link, new LateCommits(context)),
      watch: new TaskRunner(context, link, new FailoverWatch(context))
    }
    this.#differences = new KnownDifferences(context, link, this.#runners)
  }

  report(): SyncReport {
    const runners = Object.values(this.#runners)
    const contactMs = Math.max(...runners.map((runner) => runner.contactMs ?? -Infinity))
    // All tasks fail in the same way if the source is unreachable, although their messages may name different brokers.
    const problems = runners
      .flatMap((runner) => runner.problems)
      .map(
        (problem) =>
          [
            problem.topic === undefined && problem.code.startsWith('source-') ? problem.nextStep : problem,
            problem
          ] as const
      )
    return {
      contactAgeMs: contactMs === -Infinity ? undefined : this.#context.clock.monotonicMs() - contactMs,
      ...this.#offsets.report(),
      missingUsers: this.#users.missingUsers(),
      problems: [...new Map(problems).values(), ...strandedProblems(this.#link, this.#stranded())],
      differences: this.#differences.list()
    }
  }

  async copyNow(link: Link, topics: ReadonlySet<string>): Promise<void> {
    const { topics: first, offsets, watch: _, ...others } = this.#runners
    // Copy the topics before the offsets, because the offsets can refer to new partitions.
    await Promise.all([
      first.runFinal(link, topics).then(() => offsets.runFinal(link, topics)),
      ...Object.values(others).map((runner) => runner.runFinal(link, topics))
    ])
  }

  async refresh(link: Link): Promise<void> {
    const runners = Object.values(this.#runners).filter((runner) => runner.findsDifferences(link))
    await Promise.all(runners.map((runner) => runner.runNow()))
  }

  compare = (comparison: Comparison): Promise<StateComparison> => compareState(this.#runners, comparison)

  onLinkChanged(link: Link): void {
    for (const runner of Object.values(this.#runners)) runner.onLinkChanged(link)
  }

  measure(): void {
    const { metrics, image, clock } = this.#context
    const labels = { link: this.#link }
    // If no offsets have been applied since this broker took over, the time since the takeover is a lower bound for
    // their age.
    const { problems, offsetsAgeMs = clock.monotonicMs() - this.#startMs } = this.report()
    metrics.gauge(linkMetrics.problems, labels).set(problems.length)
    metrics.gauge(linkMetrics.sourceWrites, labels).set(this.#stranded().length)
    const link = image.links.get(this.#link)
    if (link === undefined || link.state === 'ended' || link.groups.length === 0)
      metrics.remove(linkMetrics.offsetsAge, labels)
    else metrics.gauge(linkMetrics.offsetsAge, labels).set(offsetsAgeMs / 1000)
  }

  #stranded(): StrandedRange[] {
    const { image } = this.#context
    const link = image.links.get(this.#link)
    return link === undefined ? [] : strandedRanges(image, link)
  }

  stop(): void {
    this.#differences.stop()
    for (const runner of Object.values(this.#runners)) runner.stop()
    for (const metric of [linkMetrics.problems, linkMetrics.offsetsAge, linkMetrics.sourceWrites])
      this.#context.metrics.remove(metric, { link: this.#link })
  }
}
