import type { QueueStep } from '../workloads/queues/settings.ts'

/** Faults that wait for the next time that a client of queues takes a certain step. */
export class Steps {
  readonly #waiting = new Map<QueueStep, (askedId: number) => void>()

  /** Replaces a fault that still waits for this step. */
  atNext(step: QueueStep, act: (askedId: number) => void): void {
    this.#waiting.set(step, act)
  }

  /** A client takes the step with that broker. */
  taken(step: QueueStep, askedId: number): void {
    const act = this.#waiting.get(step)
    this.#waiting.delete(step)
    act?.(askedId)
  }
}
