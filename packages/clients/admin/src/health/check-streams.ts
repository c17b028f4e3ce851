import { groupBy } from '@gregor/base'
import { count } from '@gregor/base/format'
import { streamsFindings } from '../groups/streams-findings.ts'
import { type CheckResult, notChecked, type Observation } from './check.ts'
import { firstFew } from './check-clients.ts'
import type { Facts } from './facts.ts'

export function checkStreams({ streams }: Facts): CheckResult | undefined {
  if (streams === undefined) return undefined
  if (streams.value === undefined) return notChecked(streams.failure)
  const { items, missing } = streams.value
  if (items.length + missing.length === 0) return undefined
  const all = items.flatMap((group) =>
    streamsFindings(group).map((finding): Observation => ({
      ...finding,
      key: group.id,
      subjects: [{ type: 'group', group: group.id }]
    }))
  )
  const observations = [...groupBy(all, ({ condition }) => condition).values()].flatMap(firstFew)
  return { summary: `${count(items.length, 'running streams group')}, all ready`, observations, unknown: missing[0] }
}
