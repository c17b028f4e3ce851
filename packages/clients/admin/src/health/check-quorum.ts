import { count, plural } from '@gregor/base/format'
import { type QuorumState, spareVoters } from '../brokers/quorum-state.ts'
import { downBrokers, isLeaderless, isSilent, isUnresponsive, lostVoters } from './absence.ts'
import { type CheckResult, named, namedAre, notChecked, type Observation } from './check.ts'
import { thresholdOf } from './conditions.ts'
import type { Facts } from './facts.ts'

const subjects = [{ type: 'quorum' }] as const

export const recoveryHint = 'If most voters have lost their disks, see `gregor recover-quorum --help`'

export function checkQuorum(facts: Facts): CheckResult {
  const { value: quorum, failure } = facts.quorum
  if (isLeaderless(facts)) {
    const { detail, todo } = lostVoters(facts) ?? {
      detail: `metadata cannot change, so no partition leaders can be elected${failure ? ` (${failure})` : ''}`,
      todo: `start controllers until a majority of the voters is running. ${recoveryHint}`
    }
    const title = 'the metadata quorum has no reachable leader'
    const nodes = lostVoters(facts) || hasDedicatedControllers(facts) ? [] : downBrokers(facts)
    return { summary: '', observations: [{ condition: 'no-active-controller', title, detail, todo, subjects, nodes }] }
  }
  if (quorum === undefined) return notChecked(failure)
  const isSuspect = (id: number): boolean =>
    facts.brokers.some((broker) => broker.id === id && (broker.fenced || isUnresponsive(broker))) ||
    (facts.vitals.value ?? []).some((own) => own.silentPeers.some((peer) => id === peer || id === own.id))
  const voters = quorum.members.filter(({ role }) => role !== 'observer')
  const following = quorum.members.filter(({ id }) => !isSilent(quorum, id, isSuspect(id)))
  const silent = voters.filter((voter) => !following.includes(voter))
  const spare = spareVoters(voters.length, voters.length - silent.length)
  const silentIds = silent.map(({ id }) => id)
  const who = `${namedAre('voter', silentIds)} silent`
  const risk = spare < 0 ? 'too few voters respond, so metadata cannot change' : 'one more failure will stop the quorum'
  const lagging = following.filter(({ lag }) => lag > thresholdOf('quorum-member-lags'))
  const observations: (Observation | false)[] = [
    silent.length > 0 && {
      ...(spare > 0
        ? { condition: 'voter-silent', title: who }
        : { condition: 'quorum-at-risk', title: risk, detail: who }),
      todo: `before you stop another node, check that each unresponsive voter is running and can reach node ${quorum.leader}`,
      sinceMs: Math.max(...silent.map(({ lastFetchMs }) => lastFetchMs ?? 0)) || undefined,
      nodes: silentIds,
      subjects
    },
    ...lagging.map(({ id, lag, logEndOffset }): Observation => {
      // A new quorum leader assumes that a member's log is empty until that member responds.
      const behind = `is ${plural(lag, 'metadata entry', 'metadata entries')} behind`
      const title = `node ${id} ${logEndOffset <= 1 ? 'has not acknowledged any metadata to this leader' : behind}`
      const todo = `wait if it is catching up; otherwise check its logs to see whether it can reach node ${quorum.leader}`
      return { condition: 'quorum-member-lags', key: id, title, todo, subjects, nodes: [id] }
    }),
    missingVoter(facts, voters.length, following) ??
      (voters.length % 2 === 0 && {
        condition: 'even-voters',
        title: `the quorum has ${voters.length} voters`,
        detail: `it tolerates no more failures than a quorum of ${voters.length - 1}`,
        todo:
          voters.length === 2
            ? 'add a third voter, so that the quorum can survive one failure'
            : 'add or remove a voter',
        subjects
      })
  ]
  return { summary: `leader ${quorum.leader}, ${count(voters.length, 'voter')}, ${spare} may fail`, observations }
}

const settingsOf = ({ brokers }: Facts) => brokers.flatMap(({ probe }) => probe.value?.settings ?? [])

/** True if the brokers are known not to be voters, so that their failure cannot explain a lost quorum. */
function hasDedicatedControllers(facts: Facts): boolean {
  const settings = settingsOf(facts)
  const isVoter = (id: number): boolean => settings.some(({ voters }) => voters.includes(id))
  return settings.length > 0 && !settings.some(({ mayVote }) => mayVote) && !downBrokers(facts).some(isVoter)
}

/**
 * Reports a quorum that has shrunk to fewer than three voters or to an even number. Also reports a two-voter quorum if
 * two is not the configured size and another node could join.
 */
function missingVoter(facts: Facts, voters: number, following: QuorumState['members']): Observation | undefined {
  // A silent observer cannot become a voter. It may be a broker that was removed.
  const observers = following.filter(({ role }) => role === 'observer').map(({ id }) => id)
  const configured = Math.max(0, ...settingsOf(facts).map((settings) => settings.voters.length))
  const hasShrunk = configured > voters && (voters < 3 || voters % 2 === 0)
  if (!hasShrunk && !(voters === 2 && configured !== 2 && observers.length > 0)) return undefined
  const brokerOnly = facts.brokers.filter(({ probe }) => probe.value?.settings?.mayVote === false).map(({ id }) => id)
  const candidate = observers.find((id) => !brokerOnly.includes(id))
  const risk =
    voters < 3
      ? 'the failure of one voter stops the quorum'
      : `it tolerates no more failures than a quorum of ${voters - 1} voters would`
  const add =
    candidate === undefined
      ? 'start another node with the controller role, and add it with `gregor quorum add-voter`'
      : `run \`gregor quorum add-voter ${candidate}\`, unless node ${candidate} is still catching up`
  return {
    condition: 'voter-missing',
    title: `the quorum has only ${count(voters, 'voter')}${hasShrunk ? ` instead of ${configured}` : ''}`,
    detail:
      observers.length === 0
        ? risk
        : `${risk}; ${named('node', observers)} ${observers.length === 1 ? 'does' : 'do'} not vote`,
    todo: hasShrunk
      ? `${add}. If the smaller quorum is intended, shorten controller.quorum.voters on all brokers`
      : add,
    subjects,
    nodes: observers
  }
}
