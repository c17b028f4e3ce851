import { delegationTokens, type MetadataRecord, removeTokenRecord } from '@gregor/metadata'
import type { ControllerState, OperationContext } from './state.ts'

export class ExpiredTokens {
  #nextMs = 0

  due({ image, config }: ControllerState, { nowMs, wallMs }: OperationContext): MetadataRecord[] {
    if (nowMs < this.#nextMs) return []
    this.#nextMs = nowMs + config.values['delegation.token.expiry.check.interval.ms']
    return delegationTokens(image)
      .filter(({ expiryMs }) => expiryMs < wallMs)
      .map(({ id }) => removeTokenRecord(id))
  }
}
