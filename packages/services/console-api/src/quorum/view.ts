import { type QuorumState, spareVoters } from '@gregor/admin/brokers'
import { addressText, BrokerId } from '@gregor/base'
import { isSilent } from '@gregor/admin/health'
import { plural } from '@gregor/base/format'
import type { MetadataImage } from '@gregor/metadata'
import type { QuorumNode, QuorumView } from './responses.ts'

type Image = Pick<MetadataImage, 'quorumMembers' | 'brokers'>

/** `state` is the leader's report, or undefined if no leader responded. */
export function quorumView(image: Image, state: QuorumState | undefined): QuorumView {
  if (state === undefined) {
    return {
      leader: null,
      members: lastKnown(image),
      spare: 0,
      summary: 'This broker cannot reach the quorum leader'
    }
  }
  const members = state.members.map(({ id, directoryId, role, lag, lastFetchMs }): QuorumNode => {
    const known = image.quorumMembers.get(BrokerId(id))
    const following = isSilent(state, id, image.brokers.get(BrokerId(id))?.fenced === true) ? 'silent' : 'following'
    return {
      id,
      address: known === undefined ? null : addressText(known),
      directoryId,
      isVoter: role !== 'observer',
      state: role === 'leader' ? 'leading' : following,
      lag: String(lag),
      heardMs: lastFetchMs
    }
  })
  const leader = { id: state.leader, epoch: state.epoch, highWatermark: String(state.highWatermark) }
  return { leader, members, ...marginOf(members) }
}

function lastKnown({ quorumMembers }: Image): QuorumNode[] {
  return Array.from(quorumMembers.values(), (member): QuorumNode => ({
    id: member.nodeId,
    address: addressText(member),
    directoryId: member.directoryId || null,
    isVoter: member.voter,
    state: 'unknown',
    lag: null,
    heardMs: null
  })).sort((a, b) => a.id - b.id)
}

export function marginOf(
  members: readonly Pick<QuorumNode, 'isVoter' | 'state'>[]
): Pick<QuorumView, 'spare' | 'summary'> {
  const voters = members.filter(({ isVoter }) => isVoter)
  const up = voters.filter(({ state }) => state !== 'silent').length
  const spare = spareVoters(voters.length, up)
  if (voters.length === 1 && up === 1) return { spare, summary: 'A single voter, so no failure is tolerated' }
  const noSpare =
    spare < 0 ? 'not a majority' : `one ${up < voters.length ? 'more ' : ''}failure would stop metadata changes`
  return {
    spare,
    summary: `${up} of ${plural(voters.length, 'voter')} up: ${spare > 0 ? `${spare} may fail` : noSpare}`
  }
}
