import { endedHandPlaced, type MetadataRecord } from '@gregor/metadata'
import { REQUEST_RECORDS_MAX } from './outcome.ts'
import type { ControllerState, OperationContext } from './state.ts'

const INTERVAL_MS = 3_600_000

/** Unpins manually placed partitions when their pins expire, so that the balancer can move them again. */
export class EndedPlacements {
  #nextMs = 0

  due({ image }: ControllerState, { nowMs, wallMs }: OperationContext): MetadataRecord[] {
    if (nowMs < this.#nextMs) return []
    const ended = endedHandPlaced(image, wallMs)
    if (ended.length <= REQUEST_RECORDS_MAX) this.#nextMs = nowMs + INTERVAL_MS
    return ended.slice(0, REQUEST_RECORDS_MAX)
  }
}
