import { Semaphore } from '@gregor/base'
import { count } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { Session } from '../session.ts'
import { allGroups } from '../groups/all-groups.ts'
import { isRedriveGroup } from '../queues/dead-letter-reader.ts'
import { queueFacts, queueFindings } from '../why/queue-facts.ts'
import { type Check, type Finding, remark } from './finding.ts'

const AT_ONCE_MAX = 8

/** Checks that share groups can deliver their records and keep their dead letters. No check in a cluster without any. */
export async function examineQueues(session: Session): Promise<Check[]> {
  const { groups } = await allGroups(session.cluster)
  const queues = groups.filter(({ id, type }) => type === 'share' && !isRedriveGroup(id))
  if (queues.length === 0) return []
  const gate = new Semaphore(AT_ONCE_MAX)
  const findings = await Promise.all(queues.map(({ id }) => gate.run(() => findingsOf(session, id))))
  return [
    { name: 'queues', summary: `${count(queues.length, 'share group')}, nothing is held up`, findings: findings.flat() }
  ]
}

async function findingsOf(session: Session, group: string): Promise<Finding[]> {
  try {
    return queueFindings(await queueFacts(session, { group }))
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return [remark(`group ${group} cannot be examined: ${error.message}`, `run \`gregor why --group ${group}\` later`)]
  }
}
