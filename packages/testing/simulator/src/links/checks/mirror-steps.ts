import type { LinkIncident, MetadataImage, MirrorState } from '@gregor/metadata'
import type { Checker, ObservedNode } from '../../types.ts'
import { LINK_NAME } from '../topics.ts'

/**
 * Reports each state change of the `orders` mirror and each link incident, as soon as any node in the cluster sees it.
 */
export class MirrorSteps implements Checker {
  readonly #onStep: (step: MirrorState | LinkIncident) => void
  readonly #incidents = new Set<string>()
  #index = 0
  #state: MirrorState | undefined

  constructor(onStep: (step: MirrorState | LinkIncident) => void) {
    this.#onStep = onStep
  }

  started({ running }: ObservedNode): void {
    this.#look(running!.controller.image)
  }

  applied(_node: ObservedNode, _delta: unknown, image: MetadataImage): void {
    this.#look(image)
  }

  #look(image: MetadataImage): void {
    const topic = image.topicByName('orders')
    if (image.appliedIndex <= this.#index || topic === undefined) return
    this.#index = image.appliedIndex
    const state = image.mirrors.get(topic.id)?.state
    if (state !== undefined && state !== this.#state) this.#onStep(state)
    this.#state = state
    for (const incident of image.incidents.values(LINK_NAME)) {
      const text = JSON.stringify(incident)
      if (!this.#incidents.has(text)) this.#onStep(incident)
      this.#incidents.add(text)
    }
  }
}
