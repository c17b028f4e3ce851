import { expiredSessionRecords, kinds, type MetadataRecord } from '@gregor/metadata'
import { REQUEST_RECORDS_MAX } from './outcome.ts'
import type { ControllerState, OperationContext } from './state.ts'

/** Brokers check a session's expiry time themselves, so the removal only keeps the metadata small. */
const SESSIONS_INTERVAL_MS = 600_000
const PLACEMENTS_INTERVAL_MS = 3_600_000

/** Removes expired delegation tokens, console sessions and pins of manually placed partitions. */
export class Expiry {
  readonly #nextMs = { tokens: 0, sessions: 0, placements: 0 }

  due({ image, config }: ControllerState, { nowMs, wallMs }: OperationContext): MetadataRecord[] {
    const next = this.#nextMs
    const records: MetadataRecord[][] = []
    if (nowMs >= next.tokens) {
      next.tokens = nowMs + config.values['delegation.token.expiry.check.interval.ms']
      const expired = image.delegationTokens.values().filter(({ expiryMs }) => expiryMs < wallMs)
      records.push(expired.map(({ id }) => kinds.delegationTokens.record(id, undefined)))
    }
    if (nowMs >= next.sessions) {
      next.sessions = nowMs + SESSIONS_INTERVAL_MS
      records.push(expiredSessionRecords(image, wallMs))
    }
    if (nowMs >= next.placements) {
      const ended = image.handPlaced.entries().filter(([, , untilMs]) => untilMs <= wallMs)
      if (ended.length <= REQUEST_RECORDS_MAX) next.placements = nowMs + PLACEMENTS_INTERVAL_MS
      const first = ended.slice(0, REQUEST_RECORDS_MAX)
      records.push(first.map(([topicId, range]) => kinds.handPlaced.record(topicId, range, undefined)))
    }
    return records.flat()
  }
}
