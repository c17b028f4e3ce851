import { count, plural } from '@gregor/base/format'
import type { QuorumState } from '../brokers/quorum-state.ts'
import { type CheckResult, namedAre, notChecked, type Observation } from './check.ts'
import { thresholdOf } from './conditions.ts'
import type { Facts } from './facts.ts'

/** A shorter timeout is enough for a fenced broker, because it has already missed its heartbeats. */
const FENCED_SILENT_MS = 1000
const subjects = [{ type: 'quorum' }] as const

export const recoveryHint = 'If most voters have lost their disks, see `gregor recover-quorum --help`'

export const isLeaderless = ({ quorum }: Facts): boolean => !quorum.isUnknown && (quorum.value?.leader ?? -1) < 0

/** Finds the voters that are running but have lost their metadata. The DescribeQuorum error message lists them. */
export function lostVoters({ quorum }: Facts): { ids: number[]; detail: string; todo: string } | undefined {
  const [, detail, todo] =
    /(voters? [\d, ]+ ha(?:s|ve) lost .*?)\. (.*?)(?: \([A-Z_]+\))?$/.exec(quorum.failure ?? '') ?? []
  return detail === undefined ? undefined : { ids: detail.match(/\d+/g)!.map(Number), detail, todo: todo! }
}

/** True if a member has not fetched from the leader recently, according to the leader's clock. */
export function isSilent({ members }: QuorumState, id: number, isFenced: boolean): boolean {
  const nowMs = members.find(({ role }) => role === 'leader')?.lastFetchMs ?? 0
  const silentMs = nowMs - (members.find((member) => member.id === id)?.lastFetchMs ?? 0)
  return silentMs > (isFenced ? FENCED_SILENT_MS : thresholdOf('voter-silent') * 1000)
}

export function checkQuorum(facts: Facts): CheckResult {
  const { value: quorum, failure } = facts.quorum
  if (isLeaderless(facts)) {
    const { detail, todo } = lostVoters(facts) ?? {
      detail: `metadata cannot change, so no partition leader is elected${failure ? ` (${failure})` : ''}`,
      todo: `start controllers until a majority of the voters is running. ${recoveryHint}`
    }
    const title = 'the metadata quorum has no reachable leader'
    return { summary: '', observations: [{ condition: 'no-active-controller', title, detail, todo, subjects }] }
  }
  if (quorum === undefined) return notChecked(failure)
  const isFenced = (id: number): boolean => facts.brokers.some((broker) => broker.id === id && broker.fenced)
  const voters = quorum.members.filter(({ role }) => role !== 'observer')
  const following = quorum.members.filter(({ id }) => !isSilent(quorum, id, isFenced(id)))
  const silent = voters.filter((voter) => !following.includes(voter))
  const spare = voters.length - silent.length - Math.floor(voters.length / 2) - 1
  const silentIds = silent.map(({ id }) => id)
  const who = `${namedAre('voter', silentIds)} silent`
  const lagging = following.filter(({ lag }) => lag > thresholdOf('quorum-member-lags'))
  const observations: (Observation | false)[] = [
    silent.length > 0 && {
      ...(spare > 0
        ? { condition: 'voter-silent', title: who }
        : { condition: 'quorum-at-risk', title: 'one more failure will stop the quorum', detail: who }),
      todo: `before you stop another node, check that each unresponsive voter is running and can reach node ${quorum.leader}`,
      sinceMs: Math.max(...silent.map(({ lastFetchMs }) => lastFetchMs ?? 0)) || undefined,
      subjects
    },
    ...lagging.map(({ id, lag, logEndOffset }): Observation => {
      // A new quorum leader assumes that a member's log is empty until that member responds.
      const behind = `is ${plural(lag, 'metadata entry', 'metadata entries')} behind`
      const title = `node ${id} ${logEndOffset <= 1 ? 'has not acknowledged any metadata to this leader' : behind}`
      const todo = `wait if it is catching up; otherwise check its log to see whether it can reach node ${quorum.leader}`
      return { condition: 'quorum-member-lags', key: id, title, todo, subjects }
    }),
    voters.length % 2 === 0 && {
      condition: 'even-voters',
      title: `the quorum has ${voters.length} voters`,
      detail: `it tolerates no more failures than a quorum of ${voters.length - 1}`,
      todo:
        voters.length === 2 ? 'add a third voter, so that the quorum can survive one failure' : 'add or remove a voter',
      subjects
    }
  ]
  return { summary: `leader ${quorum.leader}, ${count(voters.length, 'voter')}, ${spare} may fail`, observations }
}
