import { groupBy } from '@gregor/base'
import { plural } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { isReadOnly, type Link, type MetadataImage, type StrandedRange } from '@gregor/metadata'
import { type Problem, someOf } from './task.ts'

export const rangeKey = (range: Pick<StrandedRange, 'topic' | 'partition' | 'sinceMs'>): string =>
  `${partitionText(range)} ${range.sinceMs}`

/** The offset up to which the operator has seen the records of each partition, by `rangeKey`. */
export const acknowledgedEnds = ({ acknowledgedRanges = [] }: Link): Map<string, number> =>
  new Map(acknowledgedRanges.map((range) => [rangeKey(range), range.endOffset]))

/** Returns the stored ranges that still apply, and that the operator has not acknowledged. */
export function strandedRanges(image: MetadataImage, link: Link): StrandedRange[] {
  const acknowledged = acknowledgedEnds(link)
  return (link.strandedRanges ?? []).filter((range) => {
    if (range.endOffset <= (acknowledged.get(rangeKey(range)) ?? -1)) return false
    if (range.sinceMs === undefined) return link.state === 'ended'
    const topic = image.topicByName(range.topic)
    const mirror = topic && image.mirrors.get(topic.id)
    return mirror?.sinceMs === range.sinceMs && !isReadOnly(mirror)
  })
}

/** Returns the link's `acknowledgedRanges` with `ranges` added. */
export const withAcknowledged = (link: Link, ranges: readonly StrandedRange[]): StrandedRange[] => [
  ...new Map([...(link.acknowledgedRanges ?? []), ...ranges].map((range) => [rangeKey(range), range])).values()
]

/** Returns one problem for each topic. */
export function strandedProblems(link: string, all: readonly StrandedRange[]): Problem[] {
  return Array.from(
    groupBy(all, ({ topic }) => topic),
    ([topic, ranges]) => {
      const sum = (field: 'records' | 'commits'): number => ranges.reduce((total, range) => total + range[field], 0)
      const counts = [
        sum('records') > 0 &&
          `${ranges.every(({ isExact }) => isExact) ? '' : 'up to '}${plural(sum('records'), 'record')} of topic ${topic} that this cluster lacks`,
        sum('commits') > 0 && `committed ${plural(sum('commits'), 'transaction')} in ${topic} that this cluster aborted`
      ]
      const places = someOf(ranges.map((range) => `${partitionText(range)} from offset ${range.offset}`))
      const rescue =
        ranges[0]!.sinceMs === undefined
          ? 'The link never copied this topic, so read its records at the old source.'
          : `Run \`gregor link reverse ${link}\` against the old source to save the records, or read them there.`
      return {
        code: 'source-writes-after-failover',
        topic,
        message: `The old source has ${counts.filter((text) => text !== false).join(', and has ')} (${places}).`,
        nextStep: `Move any remaining producers to this cluster. ${rescue} \`gregor link acknowledge ${link}\` clears this problem until more records arrive.`
      }
    }
  )
}
