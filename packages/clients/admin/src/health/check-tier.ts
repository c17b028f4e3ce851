import { groupBy } from '@gregor/base'
import { count, sizeText } from '@gregor/base/format'
import { causeAndTodo } from '../tier/troubles.ts'
import { brokerSubject, type CheckResult, named, type Observation, partitionSubject } from './check.ts'
import type { Facts } from './facts.ts'
import { sum } from './history.ts'

export function checkTier({ tier, nowMs }: Facts): CheckResult | undefined {
  if (tier === undefined) return undefined
  const { troubles, withoutBucket, missing, size } = tier
  const ofBrokers = Array.from(groupBy(withoutBucket, ({ message }) => message).values(), (own): Observation => {
    const { cause: detail, todo } = causeAndTodo(own[0]!.message)
    const ids = own.map(({ broker }) => broker)
    const title = `${named('broker', ids)} cannot use the bucket`
    return { condition: 'bucket-fails', key: ids.join(), title, detail, todo, subjects: ids.map(brokerSubject) }
  })
  const byCause = groupBy(troubles, ({ what, todo }) => `${what}: ${todo}`)
  const ofPartitions = Array.from(byCause, ([key, own]): Observation => {
    const { kind, what, cause: detail, todo, forMs } = own.toSorted((a, b) => b.forMs - a.forMs)[0]!
    const condition = kind === 'fails' ? 'bucket-fails' : 'uploads-behind'
    const title = `${what} in ${count(sum(own.map(({ partitions }) => partitions)), 'tiered partition')}`
    const subjects = own.flatMap(({ places }) => places.map(partitionSubject))
    return {
      condition,
      key,
      title,
      detail,
      todo,
      subjects,
      nodes: own.flatMap(({ leaders }) => leaders),
      sinceMs: nowMs - forMs
    }
  })
  const stored = size ? `${sizeText(size.bytes)} in ${count(size.partitions, 'tiered partition')}, ` : ''
  const observations = [...ofPartitions, ...ofBrokers]
  return { summary: `${stored}no failures or backlog`, observations, unknown: missing[0] }
}
