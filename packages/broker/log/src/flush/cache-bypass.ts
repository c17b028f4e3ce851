import { isCompacted, isTiered } from '../log-config.ts'
import type { LogServices, LogState } from '../log-state.ts'

/** A log is considered to have active readers if its files were read within this period. */
const READER_IDLE_MS = 60_000

/**
 * Whether a log's synced writes should bypass the page cache (ADR 0024). A follower's data is rarely read unless
 * consumers fetch from it (KIP-392). A leader's data is more likely to be read, so it is cached unless the broker is
 * under a sustained write load.
 */
export function bypassesPageCache(state: LogState, { clock, leaderWrites }: LogServices): boolean {
  const nowMs = clock.monotonicMs()
  if (nowMs - state.fileReadMs <= READER_IDLE_MS) return false
  if (state.isFollowing) return true
  // A move to another log dir, an upload or compaction would soon read the data back.
  return leaderWrites.isSustained(nowMs) && !state.moving && !isTiered(state.config) && !isCompacted(state.config)
}
