import type { BrokerId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import type { QuorumState } from './bootstrap.ts'

/** The advice for the case where most voters have lost their metadata logs. Callers append it to a sentence. */
export const recoveryAdvice =
  'run `gregor recover-quorum FILE --dry-run` with the server.properties of a controller that still has its metadata log'

/** A recovery raises the term by at least this much. Ordinary elections never raise the term by such a large amount. */
export const TERMS_SKIPPED_BY_RECOVERY = 1_000_000

/**
 * Whether a member has learned the term of a recovered quorum but still has a log from before the recovery. Such
 * members must not vote, because two of them could elect a leader in a higher term and depose the recovered voter.
 */
export function predatesRecovery(term: number, appliedTerm: number): boolean {
  return term - appliedTerm > TERMS_SKIPPED_BY_RECOVERY / 2
}

export const isMajority = (count: number, voters: number): boolean => 2 * count > voters

/** Whether a node has a non-empty metadata log. */
const hasLog = ({ members, firstVoters }: QuorumState): boolean => members.length + firstVoters.length > 0

type Image = Pick<MetadataImage, 'quorumMembers' | 'appliedIndex'>

/** Whether a member is running with an empty or outdated directory instead of the one recorded in `image`. */
export function hasLostLog(image: Image, state: QuorumState): boolean {
  if (image.quorumMembers.get(state.nodeId)?.directoryId === state.directoryId) return false
  return !hasLog(state) || (state.applied !== undefined && state.applied.index < image.appliedIndex)
}

/**
 * Explains why the quorum could not elect a leader even with all voters running, if the responses reveal a reason.
 * DescribeQuorum has no field for these voters, so `lostVoters` of the health check finds them in this sentence.
 */
export function whyQuorumIsLost(
  image: Image,
  voters: readonly BrokerId[],
  states: ReadonlyMap<BrokerId, QuorumState>
): string | undefined {
  const lost = voters.filter((id) => states.has(id) && hasLostLog(image, states.get(id)!))
  if (lost.length === 0 || isMajority(voters.length - lost.length, voters.length)) return undefined
  const who = lost.length === 1 ? `voter ${lost[0]} has lost its` : `voters ${lost.join(', ')} have lost their`
  return `${who} metadata (an empty, damaged or outdated disk), and the remaining voters do not form a majority. Restart with the original disks if they exist; otherwise ${recoveryAdvice}`
}
