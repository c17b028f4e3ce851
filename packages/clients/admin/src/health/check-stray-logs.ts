import { count } from '@gregor/base/format'
import { brokerSubject, type CheckResult, type Observation } from './check.ts'
import type { Facts, StrayLogFacts } from './facts.ts'

/** Reports the records that brokers have set aside, because the cluster continued without them. */
export function checkStrayLogs({ vitals }: Facts): CheckResult | undefined {
  const observations = (vitals.value ?? []).flatMap(({ id, strayLogs }) =>
    strayLogs === undefined || strayLogs.count === 0 ? [] : observe(id, strayLogs)
  )
  return observations.length === 0 ? undefined : { summary: '', observations }
}

function observe(broker: number, strays: StrayLogFacts): Observation {
  const listed = strays.first.map(
    ({ partition, offsets, path }) =>
      `${partition}${offsets === undefined ? '' : `, offsets ${offsets.first} to ${offsets.last},`} in ${path}`
  )
  const others = strays.count - listed.length
  if (others > 0) listed.push(`${count(others, 'log')} not shown, in directories whose names end in -stray`)
  return {
    condition: 'stray-records',
    key: broker,
    title: `broker ${broker} has set aside records that may have been acknowledged, but that it no longer serves`,
    detail: listed.join('; '),
    todo: 'read them on that broker with `gregor log dump --records FILE`, and produce again what is still needed. Then remove the directories',
    subjects: [brokerSubject(broker)]
  }
}
