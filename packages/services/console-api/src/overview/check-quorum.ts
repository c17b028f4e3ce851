import { plural } from '@gregor/base/format'
import type { QuorumNode, QuorumView } from '../quorum/answers.ts'
import { type Finding, type Verdict, verdict } from './conditions.ts'
import { theyAre } from './words.ts'

const LAG_MAX = 1000
const subjects = [{ type: 'quorum' }] as const

export function checkQuorum({ leader, members, spare, summary }: QuorumView, nodeId: number): Verdict {
  if (leader === null) return { findings: [noController(nodeId)] }
  const silent = members.filter(({ isVoter, state }) => isVoter && state === 'silent')
  const findings = members.filter(({ lag }) => Number(lag) > LAG_MAX).map(lagging)
  if (silent.length > 0 && spare <= 0) {
    findings.push({
      condition: 'quorum-at-risk',
      title: 'One more failure stops the quorum',
      detail: `${theyAre(
        'Voter',
        silent.map(({ id }) => id)
      )} silent. Without a majority, metadata cannot change and no leader is elected.`,
      sinceMs: Math.max(...silent.map(({ heardMs }) => heardMs ?? 0)) || undefined,
      subjects
    })
  }
  return verdict('Quorum', findings, summary)
}

const noController = (nodeId: number): Finding => ({
  condition: 'no-active-controller',
  title: `Broker ${nodeId} reaches no active controller`,
  detail:
    'Metadata cannot change: no leader is elected and no topic is created. The rest of this page is what this broker knew last.',
  subjects
})

const lagging = ({ id, lag }: QuorumNode): Finding => ({
  condition: 'quorum-member-lags',
  of: id,
  title: `Node ${id} is ${plural(Number(lag), 'metadata entry', 'metadata entries')} behind`,
  detail: 'It acts on old metadata. If it is a voter, it cannot help to commit changes.',
  subjects
})
