// Decides which nodes are missing. All checks share these rules, so that their findings agree with each other.
import type { QuorumState } from '../brokers/quorum-state.ts'
import { thresholdOf } from './conditions.ts'
import type { BrokerFacts, Facts } from './facts.ts'

/**
 * A shorter silence threshold for considering a node missing. It applies if there is other evidence, such as missed
 * heartbeats or a closed port.
 */
export const SUSPECT_SILENT_MS = 1000

export const STALE_METADATA = 'the metadata may be stale while the quorum has no leader'

export const isLeaderless = (facts: Facts): boolean =>
  !facts.quorum.isUnknown && ((facts.quorum.value?.leader ?? -1) < 0 || hasLostMajority(facts))

/** A leader that has lost its majority can commit nothing, but reports itself as the leader until it steps down. */
function hasLostMajority({ quorum: { value: quorum }, brokers }: Facts): boolean {
  if (quorum === undefined) return false
  const voters = quorum.members.filter(({ role }) => role !== 'observer')
  const isLost = (id: number): boolean =>
    isSilent(quorum, id, true) && brokers.some((broker) => broker.id === id && isUnresponsive(broker))
  return voters.filter(({ id }) => !isLost(id)).length <= voters.length / 2
}

/** Finds the voters that are running but have lost their metadata. The DescribeQuorum error message lists them. */
export function lostVoters({ quorum }: Facts): { ids: number[]; detail: string; todo: string } | undefined {
  const [, detail, todo] =
    /(voters? [\d, ]+ ha(?:s|ve) lost .*?)\. (.*?)(?: \([A-Z_]+\))?$/.exec(quorum.failure ?? '') ?? []
  return detail === undefined ? undefined : { ids: detail.match(/\d+/g)!.map(Number), detail, todo: todo! }
}

/** True if a member has not fetched from the leader recently, according to the leader's clock. */
export function isSilent({ members }: QuorumState, id: number, isSuspect: boolean): boolean {
  const nowMs = members.find(({ role }) => role === 'leader')?.lastFetchMs ?? 0
  const silentMs = nowMs - (members.find((member) => member.id === id)?.lastFetchMs ?? 0)
  return silentMs > (isSuspect ? SUSPECT_SILENT_MS : thresholdOf('voter-silent') * 1000)
}

export const isUnresponsive = ({ probe }: BrokerFacts): boolean => probe.failure !== undefined && !probe.isUnknown

/**
 * True if a broker does not respond and the controller does not hear from it either. The broker may still be unfenced,
 * because fencing takes several seconds and requires a controller.
 */
export function isDown(facts: Facts, broker: BrokerFacts): boolean {
  const quorum = facts.quorum.value
  const isMember = quorum?.members.some(({ id }) => id === broker.id) === true
  return (
    isUnresponsive(broker) && (broker.fenced || isLeaderless(facts) || (isMember && isSilent(quorum, broker.id, true)))
  )
}

export const downBrokers = (facts: Facts): number[] =>
  facts.brokers.filter((broker) => isDown(facts, broker)).map(({ id }) => id)
