import { groupBy, sizeText } from '@gregor/base'
import { count } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import type { Session } from '../session.ts'
import { brokerValues } from '../brokers/broker-values.ts'
import { type TierReports, tierReports } from '../tier/tier-reports.ts'
import { troubleText } from '../tier/tier-text.ts'
import { causeAndTodo, tierTroubles } from '../tier/troubles.ts'
import type { BrokerFacts } from './broker-facts.ts'
import { type Check, problem, remark, some } from './finding.ts'

const key = 'remote.log.storage.system.enable'

/** No check in a cluster without a bucket. */
export async function examineTier(session: Session, facts: readonly BrokerFacts[]): Promise<Check[]> {
  const reached = facts.filter(({ failure }) => failure === undefined)
  const values = await Promise.all(reached.map(({ broker }) => brokerValues(session.cluster, broker.id, [key])))
  return values.some((own) => own.get(key) === 'true') ? [checkTier(await tierReports(session, {}))] : []
}

export function checkTier({ partitions, withoutBucket, missing }: TierReports): Check {
  const unusable = Array.from(
    groupBy(withoutBucket, ({ message }) => message),
    ([message, own]) => {
      const { cause, todo } = causeAndTodo(message)
      const brokers = `${own.length === 1 ? 'broker' : 'brokers'} ${some(own.map(({ broker }) => String(broker)))}`
      return problem(`${brokers} cannot use it: ${cause}`, todo)
    }
  )
  const troubles = tierTroubles(partitions).map((trouble) =>
    problem(troubleText(trouble, ` in ${some(trouble.places.map(partitionText))}`), trouble.todo)
  )
  const unknown = missing.map((why) => remark(`it was not examined in full: ${why}`, 'see the log of each broker'))
  const bytes = partitions.reduce((sum, { remote }) => sum + (remote?.bytes ?? 0), 0)
  return {
    name: 'bucket',
    summary: `${sizeText(bytes)} of ${count(partitions.length, 'tiered partition')}, nothing fails or is behind`,
    findings: [...unusable, ...troubles, ...unknown]
  }
}
