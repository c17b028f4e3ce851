import { endedHandPlaced, type MetadataRecord } from '@gregor/metadata'
import { requestRecordsMax } from './outcome.ts'
import type { ControllerState, OperationContext } from './state.ts'

const everyMs = 3_600_000

/** Forgets what people have placed by hand, when the balancer may move it again. */
export class EndedPlacements {
  #nextMs = 0

  due({ image }: ControllerState, { nowMs, wallMs }: OperationContext): MetadataRecord[] {
    if (nowMs < this.#nextMs) return []
    const ended = endedHandPlaced(image, wallMs)
    if (ended.length <= requestRecordsMax) this.#nextMs = nowMs + everyMs
    return ended.slice(0, requestRecordsMax)
  }
}
