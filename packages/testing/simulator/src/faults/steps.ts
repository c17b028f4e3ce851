import type { QueueStep } from '../workloads/queues/settings.ts'
import type { BucketStep } from '../world/sim-bucket.ts'

type Step = QueueStep | BucketStep

/** Faults that wait for the next time that a client of queues, or a call to the bucket, takes a certain step. */
export class Steps {
  readonly #waiting = new Map<Step, (askedId: number) => void>()

  /** Replaces a fault that still waits for this step. */
  atNext(step: Step, act: (askedId: number) => void): void {
    this.#waiting.set(step, act)
  }

  /** The step is taken with that broker. */
  taken(step: Step, askedId: number): void {
    const act = this.#waiting.get(step)
    this.#waiting.delete(step)
    act?.(askedId)
  }
}
