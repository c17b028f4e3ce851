import type { BrokerId } from '@gregor/base'
import { kinds, type MetadataRecord, type QuorumMember } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { isVoter, type ConfChangeStep, type ConfState } from 'raft-ts'
import { refusal, type Refusal } from '../outcome.ts'

export interface QuorumView {
  readonly leaderId: BrokerId
  readonly conf: ConfState
  readonly members: ReadonlyMap<BrokerId, QuorumMember>
  /** The voters that have been removed but not yet replaced. */
  readonly vacancies?: readonly BrokerId[]
}

/** The next step of a membership change. Each step must be committed before the next one is determined. */
export type MembershipStep =
  | { readonly type: 'change'; readonly step: ConfChangeStep }
  | { readonly type: 'record'; readonly record: MetadataRecord; readonly together?: MetadataRecord }
  | { readonly type: 'done' }
  | { readonly type: 'refused'; readonly refusal: Refusal }

const done: MembershipStep = { type: 'done' }

/** Describes a node that wants to join the quorum, including its current directory ID. */
export interface JoiningNode {
  readonly nodeId: BrokerId
  readonly directoryId: string
  readonly host: string
  readonly port: number
  /** True if the node has applied the metadata record that contains this directory id. */
  readonly caughtUp: boolean
  /** True if the node offers to replace a removed voter. */
  readonly fillsVacancy?: boolean
  /** True if the node asks to become a voter even if there is no vacancy. */
  readonly autoJoin?: boolean
}

/**
 * Returns the next step in adding a node and its directory to the quorum (B6). The order matters:
 *
 * 1. Any voter with the same id but a different directory is removed, so that acknowledgements from that directory
 *   no longer count towards a majority.
 * 2. The node becomes a learner. It receives the log but does not count towards a majority.
 * 3. The directory is recorded. A node that has this record knows that step 1 is committed.
 * 4. Once the node has applied the record, it has every entry that it may have acknowledged from its old directory
 *   before step 1. If the node was a voter, it can become a voter again.
 */
export function nextJoinStep(view: QuorumView, joiner: JoiningNode): MembershipStep {
  const { leaderId, conf, members, vacancies = [] } = view
  const { nodeId, directoryId } = joiner
  if (nodeId === leaderId || directoryId === '') {
    const message = `Node ${nodeId} cannot join the quorum: it is already the leader, or it has no directory id`
    return refused(ErrorCode.INVALID_REQUEST, message)
  }
  const member = members.get(nodeId)
  if (member?.directoryId !== directoryId && isVoter(conf, nodeId)) return change('remove', nodeId)
  if (!isVoter(conf, nodeId) && !conf.learners.includes(nodeId)) return change('addLearner', nodeId)
  if (member?.directoryId !== directoryId || member.host !== joiner.host || member.port !== joiner.port) {
    const { host, port } = joiner
    return recorded({ nodeId, directoryId, host, port, voter: member?.voter ?? false })
  }
  const isWanted = joiner.autoJoin === true || (joiner.fillsVacancy === true && vacancies.length > 0)
  if (isWanted && !member.voter) return recordedAsVoter(view, member)
  if (joiner.caughtUp && member.voter && !isVoter(conf, nodeId)) return change('addVoter', nodeId)
  return done
}

export interface VoterKey {
  readonly nodeId: BrokerId
  readonly directoryId: string
}

/**
 * Returns the next step for marking a member as a voter, or 'done' if the member is already marked. The member starts
 * voting once it has caught up and has asked to be promoted. A node that is not yet a member must join first.
 */
export function nextAddVoterStep(view: QuorumView, key: VoterKey): MembershipStep {
  const { conf, members } = view
  const { nodeId, directoryId } = key
  if (isVoter(conf, nodeId)) return refused(ErrorCode.DUPLICATE_VOTER, `Node ${nodeId} is already a voter`)
  const member = members.get(nodeId)
  if (member === undefined) {
    const message = `Node ${nodeId} is not a member of the quorum: start it with the current voters in its config, then add it`
    return refused(ErrorCode.VOTER_NOT_FOUND, message)
  }
  if (member.directoryId !== directoryId) {
    const message = `Node ${nodeId} is a member, but its directory id is ${member.directoryId}, not ${directoryId}`
    return refused(ErrorCode.INVALID_VOTER_KEY, message)
  }
  return member.voter ? done : recordedAsVoter(view, member)
}

/**
 * Returns the next step in removing a voter. If the node is still alive, it stays on as a learner, because its broker
 * needs the metadata. The node is removed from the Raft voters before its member record is changed. As a result, the
 * node becomes a voter again if the removal is interrupted.
 */
export function nextRemoveVoterStep(
  { conf, members }: QuorumView,
  { nodeId, directoryId, alive }: VoterKey & { readonly alive: boolean }
): MembershipStep {
  const member = members.get(nodeId)
  const votes = isVoter(conf, nodeId)
  if (votes && conf.voters.every((id) => id === nodeId)) {
    return refused(ErrorCode.INVALID_REQUEST, `Node ${nodeId} is the last voter: add another one first`)
  }
  if (votes) return change(alive ? 'addLearner' : 'remove', nodeId)
  if (member?.directoryId === directoryId && alive && member.voter) return recorded({ ...member, voter: false })
  if (!alive && conf.learners.includes(nodeId)) return change('remove', nodeId)
  if (!alive && member !== undefined) return { type: 'record', record: { type: 'removeQuorumMember', nodeId } }
  return done
}

/**
 * Rejects a removal up front if the voter does not exist or if too many other voters are dead. With too many dead
 * voters, the quorum could not commit anything after the removal, not even the addition of a new voter.
 */
export function removalProblem(
  { conf, members }: QuorumView,
  { nodeId, directoryId }: VoterKey,
  lives: (nodeId: BrokerId) => boolean
): Refusal | undefined {
  const { directoryId: known, voter = false } = members.get(nodeId) ?? {}
  // The client may retry a removal that was interrupted.
  if (known !== directoryId || !(isVoter(conf, nodeId) || voter)) {
    const present = isVoter(conf, nodeId) ? `; the voter has directory ${known}` : ''
    return refusal(ErrorCode.VOTER_NOT_FOUND, `Node ${nodeId} with directory ${directoryId} is not a voter${present}`)
  }
  const remaining = conf.voters.filter((id) => id !== nodeId) as BrokerId[]
  const dead = remaining.filter((id) => !lives(id))
  if (2 * dead.length < remaining.length || remaining.length === 0) return undefined
  const message = `Removing node ${nodeId} would leave the quorum without a majority: ${dead.join(', ')} of ${remaining.join(', ')} are down. Remove the voters that are down first`
  return refusal(ErrorCode.INVALID_REQUEST, message)
}

/** Returns the reason why a node cannot be unregistered (KIP-1312). Only a stopped observer can be unregistered. */
export function unregistrationProblem(
  { conf, members }: QuorumView,
  { nodeId, alive, isBroker }: { readonly nodeId: BrokerId; readonly alive: boolean; readonly isBroker: boolean }
): Refusal | undefined {
  const member = members.get(nodeId)
  const invalid = (message: string): Refusal => refusal(ErrorCode.INVALID_REQUEST, message)
  if (member === undefined)
    return refusal(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, `Controller ID ${nodeId} is not currently registered.`)
  if (member.voter || isVoter(conf, nodeId))
    return invalid(
      `Controller ${nodeId} is a voter. Stop it, and remove it from the voters first: gregor quorum remove-voter ${nodeId}`
    )
  if (isBroker) return invalid(`Node ${nodeId} is a registered broker. Remove it with: gregor brokers remove ${nodeId}`)
  if (alive)
    return invalid(
      `Controller ${nodeId} is running, and it would register again immediately. Stop it first. If it has just stopped, try again in a few seconds`
    )
  return undefined
}

function change(type: ConfChangeStep['type'], id: BrokerId): MembershipStep {
  return { type: 'change', step: { type, id } }
}

function recorded(member: QuorumMember): MembershipStep {
  return { type: 'record', record: { type: 'quorumMember', member } }
}

/**
 * If a removed voter has left a vacancy, the new voter fills it. A vacancy with the new voter's own id is preferred.
 */
function recordedAsVoter({ vacancies = [] }: QuorumView, member: QuorumMember): MembershipStep {
  const filled = vacancies.includes(member.nodeId) ? member.nodeId : vacancies[0]
  const record: MetadataRecord = { type: 'quorumMember', member: { ...member, voter: true } }
  return {
    type: 'record',
    record,
    ...(filled === undefined ? {} : { together: kinds.vacancies.record(filled, undefined) })
  }
}

function refused(code: number, message: string): MembershipStep {
  return { type: 'refused', refusal: refusal(code, message) }
}
