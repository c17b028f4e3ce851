import { expiredSessionRecords, type MetadataRecord } from '@gregor/metadata'
import type { ControllerState, OperationContext } from './state.ts'

/** Brokers check the expiry time themselves, so the removal only keeps the metadata small. */
const CHECK_INTERVAL_MS = 600_000

export class ExpiredSessions {
  #nextMs = 0

  due({ image }: ControllerState, { nowMs, wallMs }: OperationContext): MetadataRecord[] {
    if (nowMs < this.#nextMs) return []
    this.#nextMs = nowMs + CHECK_INTERVAL_MS
    return expiredSessionRecords(image, wallMs)
  }
}
