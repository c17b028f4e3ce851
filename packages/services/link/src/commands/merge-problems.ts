import { groupBy } from '@gregor/base'
import { listText } from '@gregor/base/format'
import type { SyncReport } from '../reports.ts'
import type { StatusProblem } from './types.ts'

type Reported = SyncReport['problems'][number]

/** Up to this many problems that differ only in their topic or partition are listed one by one. */
const SIMILAR_MAX = 3

/**
 * Many partitions usually report the same problem. Such a problem is listed once with the affected topics, so that it
 * does not crowd out other problems.
 */
export function mergeProblems(problems: readonly Reported[]): StatusProblem[] {
  return [...groupBy(problems, patternOf).values()].flatMap((similar) => {
    const byMessage = [...groupBy(similar, ({ message }) => message).values()]
    if (byMessage.length <= SIMILAR_MAX) return byMessage.map(asOne)
    const merged = asOne(similar)
    const others =
      merged.topics.length > 1 ? listText(merged.topics.slice(1)) : `${byMessage.length - 1} more partitions`
    return { ...merged, message: `${merged.message.replace(/\.$/, '')}. The same is true of ${others}` }
  })
}

/** Returns the code and the message, without the names of the topic and its partitions. */
const patternOf = ({ code, message, topic }: Reported): string =>
  `${code} ${message}`.replaceAll(/[\w.-]*[\w-]/g, (word) =>
    word === topic || word.replace(/-\d+$/, '') === topic ? '' : word
  )

function asOne(same: readonly Reported[]): StatusProblem {
  const { code, message, nextStep } = same[0]!
  const isWholeLink = same.some(({ topic }) => topic === undefined)
  return { code, message, nextStep, topics: isWholeLink ? [] : [...new Set(same.map(({ topic }) => topic!))] }
}
