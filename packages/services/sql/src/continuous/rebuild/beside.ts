import { KafkaError, RecordRejectedError } from '@gregor/client'
import type { TaskReport } from '@gregor/jobs'
import { ErrorCode } from '@gregor/protocol'
import { failureText } from '../run/failure-text.ts'
import { serve } from '../run/serve.ts'
import type { QueryContext, TaskParts } from '../run/task-parts.ts'
import { widenBuild } from '../widen/wider-build.ts'
import { build } from './build.ts'

const FIRST_RETRY_MS = 30_000
const RETRY_MS_MAX = 3_600_000

/** The served definition, while it runs beside a build. Its failures do not end the build, which may be their cure. */
class OldQuery {
  failure: unknown
  readonly #serve: (isStopped: () => boolean) => Promise<void>
  #running: Promise<void> | undefined
  #isStopped = false

  constructor(context: QueryContext, parts: TaskParts) {
    this.#serve = (isDone) => serve(context, parts, { keepsTrimmed: true, isDone })
  }

  start(): void {
    this.#isStopped = false
    this.#running ??= this.#serve(() => this.#isStopped).catch((error: unknown) => void (this.failure = error))
  }

  /** Resolves after its last commit. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
    this.#running = this.failure = undefined
  }
}

/**
 * Builds the job's next definition, and returns when the output has been switched to it or the context stops. After a
 * failure, the old definition is served, and the build is tried again later.
 */
export async function buildBeside(context: QueryContext, parts: TaskParts): Promise<void> {
  const { stopping, clock, stateTopic } = context
  const next = context.job.config.next!
  let [served, own]: [TaskReport['details'], TaskReport['details']] = [{}, {}]
  const report = (): void =>
    context.report({ phase: 'building', details: { ...served, building: next.reason, ...own } })
  const note = (details: TaskReport['details']): void => {
    own = { ...own, ...details }
    report()
  }
  // An error in the report would be taken for that of the build.
  const onServed = ({ details }: TaskReport): void => {
    served = Object.fromEntries(Object.entries(details).filter(([key]) => key !== 'error'))
    report()
  }
  const old = new OldQuery({ ...context, report: onServed }, parts)
  report()
  try {
    for (let pauseMs = FIRST_RETRY_MS; !stopping.aborted; pauseMs = Math.min(2 * pauseMs, RETRY_MS_MAX)) {
      try {
        return await build(context, parts, { old, note }).catch((error: unknown) => widenBuild(context, parts, error))
      } catch (error) {
        await old.stop()
        await parts.committer.abort()
        if (stopping.aborted || isClusterFailure(error)) throw error
        const subject = next.isRepair
          ? `${next.reason} The query cannot be computed again`
          : 'The new definition has failed'
        note({ error: `${subject}, so the earlier result is still served. ${failureText(error, stateTopic)}` })
      }
      old.start()
      for (const endMs = clock.monotonicMs() + pauseMs; clock.monotonicMs() < endMs && !stopping.aborted;) {
        await context.pause(1000)
        if (isClusterFailure(old.failure)) throw old.failure
      }
    }
  } finally {
    await old.stop()
  }
}

/** Such a failure may leave the producer unusable, so the task must start again. */
const isClusterFailure = (error: unknown): boolean =>
  error instanceof KafkaError &&
  !(error instanceof RecordRejectedError) &&
  error.code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED
