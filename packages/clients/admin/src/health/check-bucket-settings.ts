import { groupBy } from '@gregor/base'
import { brokerSubject, type CheckResult, named, notChecked, type Observation } from './check.ts'
import type { Facts } from './facts.ts'

/** Compares the brokers' bucket settings. Endpoints and credentials may differ, but the bucket and prefix must not. */
export function checkBucketSettings({ brokers, vitals, tier }: Facts): CheckResult | undefined {
  const isUsed =
    (tier?.size?.partitions ?? 0) > 0 || vitals.value?.some(({ hasTieredTopics }) => hasTieredTopics) === true
  const known = brokers.flatMap(({ id, probe }) => (probe.value?.settings ? { id, ...probe.value.settings } : []))
  const places = groupBy(
    known.filter(({ bucket }) => bucket !== null),
    ({ bucket }) => bucket!
  )
  // If a topic is tiered, a broker without bucket settings exits after it has registered. Its registration is the only
  // evidence of the cause.
  const hasExited = (id: number): boolean =>
    isUsed && vitals.value?.some(({ brokersWithoutBucket }) => brokersWithoutBucket.includes(id)) === true
  const lacking = brokers
    .filter(({ id, probe }) => (probe.value?.settings ? probe.value.settings.bucket === null : hasExited(id)))
    .map(({ id }) => id)
  const condition = isUsed ? 'bucket-settings-wrong' : 'bucket-settings-differ'
  const observations: Observation[] = []
  if (lacking.length > 0 && (places.size > 0 || lacking.some(hasExited))) {
    observations.push({
      condition,
      key: 'missing',
      title: `${named('broker', lacking)} ${lacking.length === 1 ? 'lacks' : 'lack'} the bucket settings`,
      detail: isUsed
        ? 'a broker cannot run without these settings while topics are tiered'
        : 'no topic can be tiered until all nodes have them',
      todo: `set remote.log.storage.system.enable=true and the gregor.tier.* settings of the other nodes, and restart ${named('broker', lacking)}`,
      subjects: lacking.map(brokerSubject)
    })
  }
  if (places.size > 1) {
    const sides = Array.from(places, ([place, own]) => ({ place, ids: own.map(({ id }) => id) }))
    const [, ...minorities] = sides.toSorted((a, b) => b.ids.length - a.ids.length)
    observations.push({
      condition,
      key: 'different',
      title: 'brokers use different buckets',
      detail: sides.map(({ place, ids }) => `${place} (${named('broker', ids)})`).join(' versus '),
      todo: 'give all nodes the same gregor.tier.bucket and gregor.tier.prefix',
      subjects: minorities.flatMap(({ ids }) => ids.map(brokerSubject))
    })
  }
  if (observations.length > 0) return { summary: '', observations }
  const isForbidden = known.length === 0 && brokers.some(({ probe }) => probe.value)
  return isForbidden ? notChecked('missing permission: DescribeConfigs on the cluster') : undefined
}
