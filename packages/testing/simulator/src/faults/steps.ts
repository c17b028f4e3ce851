import type { QueueStep } from '../workloads/queues/settings.ts'
import type { BucketStep } from '../world/sim-bucket.ts'

export type Step = QueueStep | BucketStep | 'revoke'

/**
 * Delays each fault until the next time that a queue client, a stream thread or a bucket request reaches a given step.
 */
export class Steps {
  readonly #waiting = new Map<Step, (nodeId: number) => void>()

  /** Replaces any fault that is still waiting for this step. */
  atNext(step: Step, act: (nodeId: number) => void): void {
    this.#waiting.set(step, act)
  }

  /** Reports that a request to broker `nodeId` has reached the step. */
  taken(step: Step, nodeId: number): void {
    const act = this.#waiting.get(step)
    this.#waiting.delete(step)
    act?.(nodeId)
  }
}
