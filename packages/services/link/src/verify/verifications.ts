import { pause, randomUuid } from '@gregor/base'
import { type CommandContext, problem, RefusedError, wait } from '../commands/context.ts'
import type { LinkCommand, LinkResults } from '../commands/types.ts'
import { Verification } from './verification.ts'

/** A call returns the progress after this time. */
const STEP_MS = 5000
/** Without a call, a run goes on reading for this long, and then waits. */
const GRACE_MS = 1000
const ABANDONED_MS = 60_000
/** Limits the memory of all runs together. */
const RUNS_MAX = 3

interface Run {
  readonly link: string
  readonly verification: Verification
  readonly finished: Promise<void>
  wantedUntilMs: number
}

/**
 * The verifications of this broker. One can take hours, so its client calls again and again, and it advances only while
 * the client does. It takes no lock on the link.
 */
export class Verifications {
  readonly #context: CommandContext
  readonly #runs = new Map<string, Run>()

  constructor(context: CommandContext) {
    this.#context = context
  }

  async step(command: LinkCommand<'verify'>): Promise<LinkResults['verify']> {
    const { clock, scheduler } = this.#context
    const id = command.continuation ?? this.#start(command)
    const run = this.#runs.get(id)
    if (run?.link !== command.name) throw lost()
    run.wantedUntilMs = clock.monotonicMs() + STEP_MS + GRACE_MS
    const stop = new AbortController()
    let isDone = true
    try {
      await Promise.race([run.finished, pause(scheduler, STEP_MS, stop.signal).then(() => (isDone = false))])
      return run.verification.result(isDone ? null : id)
    } finally {
      if (isDone) this.#runs.delete(id)
      stop.abort()
    }
  }

  #start(command: LinkCommand<'verify'>): string {
    const { clock, random } = this.#context
    const id = randomUuid(random)
    const verification = new Verification(this.#context, command, () => this.#proceed(id))
    for (const [other, { wantedUntilMs }] of this.#runs)
      if (this.#runs.size >= RUNS_MAX && clock.monotonicMs() > wantedUntilMs) this.#runs.delete(other)
    if (this.#runs.size >= RUNS_MAX)
      throw new RefusedError(
        'conflict',
        problem('busy', `${RUNS_MAX} verifications are running`, 'Try again when one has finished.')
      )
    const finished = verification.run()
    // The next step reports the error.
    finished.catch(() => {})
    this.#runs.set(id, { link: command.name, verification, finished, wantedUntilMs: Infinity })
    return id
  }

  async #proceed(id: string): Promise<void> {
    for (; ; await wait(this.#context, 100)) {
      const idleMs = this.#context.clock.monotonicMs() - (this.#runs.get(id)?.wantedUntilMs ?? -Infinity)
      if (idleMs > ABANDONED_MS || this.#context.stopping.aborted) {
        this.#runs.delete(id)
        throw new Error('the verification has been abandoned', { cause: id })
      }
      if (idleMs <= 0) return
    }
  }
}

const lost = (): RefusedError =>
  new RefusedError(
    'conflict',
    problem(
      'verification-lost',
      'the verification has ended early, because it was not continued or another broker now manages links',
      'Run the command again.'
    )
  )
