import { asSentence, type LinkStatus } from '@gregor/admin/links'
import { count, listText, printable } from '@gregor/base/format'
import type { Report } from '../../report.ts'

export interface ChangeOptions {
  readonly dryRun?: boolean
  readonly exclude?: readonly string[]
}

export interface SourceOptions extends ChangeOptions {
  readonly source?: readonly string[]
  readonly client?: string
  readonly rate?: number
}

interface Problem {
  readonly message: string
  readonly nextStep: string
}

type TopicProblem = LinkStatus['problems'][number]

interface Result {
  readonly dryRun: boolean
  readonly topics: readonly string[]
  readonly warnings: readonly Problem[]
  readonly differences?: readonly TopicProblem[]
}

/** Topics may be separated by spaces or by commas. */
export const selection = (name: string, topics: readonly string[], { dryRun, exclude }: ChangeOptions) => ({
  name,
  dryRun,
  topics: topics.length === 0 ? undefined : topics.flatMap((text) => text.split(',')),
  excludedTopics: exclude
})

export const namesText = (names: readonly string[]): string => printable(listText(names))

/** Returns text like `2 topics (orders, payments)`. */
export const topicsText = ({ topics }: Pick<Result, 'topics'>): string =>
  `${count(topics.length, 'topic')}${topics.length === 0 ? '' : ` (${namesText(topics)})`}`

export const problemText = ({ message, nextStep }: Problem): string =>
  `${printable(asSentence(message))}\n  ${printable(nextStep)}`

/** Names the topics, unless the message does. */
export function labeledText(label: string, problem: TopicProblem): string {
  const unnamed = problem.topics.some((topic) => problem.message.includes(topic)) ? [] : problem.topics
  return `${label}${unnamed.length === 0 ? '' : ` in ${namesText(unnamed)}`}: ${problemText(problem)}`
}

export const differenceText = (difference: TopicProblem): string =>
  labeledText(`difference (${printable(difference.code)})`, difference)

/** Appends the differences, the warnings and, for a dry run, a note that nothing was changed. Empty lines are omitted. */
export function changeReport(json: Result, ...lines: readonly string[]): Report {
  const warnings = json.warnings.map((warning) => `warning: ${problemText(warning)}`)
  const all = [
    ...lines,
    ...(json.differences ?? []).map(differenceText),
    ...warnings,
    json.dryRun ? 'This was a dry run. Nothing was changed.' : ''
  ]
  return { json, text: all.filter((line) => line !== '').join('\n') }
}
