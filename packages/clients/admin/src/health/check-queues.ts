import { count } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { deliveryFindings, isolationFindings, type QueueFacts, retentionFindings } from '../why/queue-facts.ts'
import { type CheckResult, notChecked, type Observation, splitAtColon } from './check.ts'
import type { ConditionId } from './conditions.ts'
import type { Facts } from './facts.ts'
import type { Finding } from './finding.ts'

export function checkQueues({ queues }: Facts): CheckResult | undefined {
  if (queues.value === undefined) return notChecked(queues.failure)
  const { items, missing } = queues.value
  if (items.length + missing.length === 0) return undefined
  const observations = items.flatMap((queue) => {
    const group = queue.state.id
    const as = (ifProblem: ConditionId, findings: readonly Finding[], ifRemark: ConditionId = 'queue-waits') =>
      findings.map(({ level, what, todo }, index): Observation => {
        const [title, detail] = splitAtColon(what)
        const condition = level === 'problem' ? ifProblem : ifRemark
        return { condition, key: `${group} ${index}`, title, detail, todo, subjects: [{ type: 'group', group }] }
      })
    return [
      ...as('dead-letters-misconfigured', queue.deadLetterFault ? [queue.deadLetterFault] : []),
      ...as('queue-expires', retentionFindings(queue)),
      ...as('queue-runs-aborted', isolationFindings(queue), 'queue-runs-aborted'),
      ...as('queue-stalled', deliveryFindings(queue))
    ]
  })
  const unknown = [...missing, ...items.flatMap(({ reports }) => reports.missing), ...items.flatMap(unknownLags)][0]
  return { summary: `${count(items.length, 'share group')}, none stalled`, observations, unknown }
}

/** A partition without a leader or without state has a finding of its own. */
const unknownLags = ({ state, partitions }: QueueFacts): string[] =>
  partitions
    .filter(({ startOffset, endOffset, lag }) => startOffset !== null && endOffset !== null && lag === null)
    .map((at) => `the lag of group ${state.id} in ${partitionText(at)} is unknown until a worker fetches from it`)
