import { duration } from '@gregor/base/format'
import type { QuorumState } from '../brokers/quorum-state.ts'
import { type Check, type Finding, problem, remark } from './finding.ts'

export interface QuorumCheck extends Check {
  readonly isLeaderless?: boolean
  /** Voters that run, but have lost their metadata and wait for a quorum. */
  readonly lostVoters?: readonly number[]
}

const LAG_MAX = 100
const SILENT_MS_MAX = 10_000

export const recoveryHint = 'If most voters have lost their disks, see `gregor recover-quorum --help`'

/** Checks that the metadata quorum has a leader and that all voters follow it. `failure`: why it could not be asked. */
export function checkQuorum(quorum: QuorumState | undefined, failure?: string): QuorumCheck {
  if (quorum === undefined || quorum.leader < 0) {
    const [, lost, remedy] = /(voters? [\d, ]+ ha(?:s|ve) lost .*?)\. (.*?)(?: \([A-Z_]+\))?$/.exec(failure ?? '') ?? []
    if (lost !== undefined) {
      const findings = [problem(`the metadata quorum has no leader: ${lost}`, remedy!)]
      return { name: 'quorum', summary: '', findings, isLeaderless: true, lostVoters: lost.match(/\d+/g)!.map(Number) }
    }
    const what = `the metadata quorum has no reachable leader${failure === undefined ? '' : `: ${failure}`}`
    const todo = `start controllers until a majority of controller.quorum.voters runs. ${recoveryHint}`
    return { name: 'quorum', summary: '', findings: [problem(what, todo)], isLeaderless: true }
  }
  const voters = quorum.members.filter(({ role }) => role !== 'observer')
  // By the clock of the leader.
  const now = quorum.members.find(({ role }) => role === 'leader')?.lastFetchMs ?? null
  const findings = voters.flatMap(({ id, lag, lastFetchMs, logEndOffset }): Finding[] => {
    const silentMs = now === null || lastFetchMs === null ? 0 : now - lastFetchMs
    const todo = `check whether node ${id} runs, and in its log whether it reaches node ${quorum.leader}`
    if (silentMs > SILENT_MS_MAX) return [problem(`voter ${id} has been silent for ${duration(silentMs)}`, todo)]
    if (lag <= LAG_MAX) return []
    // A new leader counts a voter as empty until it responds.
    const what =
      logEndOffset <= 1 ? 'has not confirmed any metadata to this leader' : `is ${lag} records of metadata behind`
    return [problem(`voter ${id} ${what}`, todo)]
  })
  if (voters.length === 2) {
    const todo = 'it stops when either of them is down: add a third, see "Replace a voter" in docs/operate/recover.md'
    findings.push(remark('the quorum has 2 voters', todo))
  } else if (voters.length % 2 === 0)
    findings.push(
      remark(`the quorum has ${voters.length} voters`, 'an odd number tolerates as many failures with one node less')
    )
  return { name: 'quorum', summary: `leader ${quorum.leader}, ${voters.length} voters follow`, findings }
}
