import { differenceCodes } from '@gregor/admin/links'
import { isReadOnly } from '@gregor/metadata'
import type { Problem } from '../state/task.ts'
import { type CommandContext, problem, problemOf, RefusedError } from './context.ts'
import { mergeProblems } from './merge-problems.ts'
import { isWholeLink, namesOf, selectReadOnly } from './mirrors.ts'
import type { LinkCommand, StatusProblem, TopicSelection } from './types.ts'

type Selection = TopicSelection & { readonly name: string }

/** Returns what the link's tasks have found, and the records that differed when they were last verified. */
export function knownDifferences({ state, image }: CommandContext, name: string): Problem[] {
  const records = (image.links.get(name)?.differingRecords ?? []).flatMap(({ topicId, ...difference }) =>
    isReadOnly(image.mirrors.get(topicId)) ? difference : []
  )
  return [...records, ...state.report(name).differences]
}

/** Keeps the differences that matter if the selected topics change sides. */
export function concerning(context: CommandContext, selection: Selection, all: readonly Problem[]): Problem[] {
  if (isWholeLink(selection)) return [...all]
  const topics = new Set(namesOf(selectReadOnly(context, selection.name, selection)))
  return all.filter(({ topic }) => topic === undefined || topics.has(topic))
}

/** Must be called while the selected topics are still read-only. */
export const differencesOf = (context: CommandContext, selection: Selection): StatusProblem[] =>
  mergeProblems(concerning(context, selection, knownDifferences(context, selection.name)))

/** A misspelled code would otherwise go unnoticed until the day on which that difference exists. */
export function requireKnownCodes(context: CommandContext, { name, accept = [] }: LinkCommand<'promote'>): void {
  const known = new Set([...differenceCodes, ...knownDifferences(context, name).map(({ code }) => code)])
  const unknown = accept.filter((code) => code !== 'all' && !known.has(code))
  const nextStep = `The codes are: ${[...known].sort().join(', ')}.`
  const [invalid] = problemOf(unknown, 'unknown-difference', 'no difference has these codes', nextStep)
  if (invalid !== undefined) throw new RefusedError('invalid', invalid)
}

export const unaccepted = <Item extends Problem>(
  differences: readonly Item[],
  accept: readonly string[] = []
): Item[] => (accept.includes('all') ? [] : differences.filter(({ code }) => !accept.includes(code)))

export function refuseUnaccepted(command: LinkCommand<'promote'>, differences: readonly StatusProblem[]): void {
  const open = unaccepted(differences, command.accept)
  if (open.length === 0) return
  const accept = [...new Set([...(command.accept ?? []), ...open.map(({ code }) => code)])]
  const nextStep = `Resolve the differences, or accept them: \`${commandLine({ ...command, accept })}\``
  const summary = problem('differences', 'nothing was promoted, because this cluster differs from the source', nextStep)
  throw new RefusedError('conflict', ...open, summary)
}

const quoted = (word: string): string => (/^[\w.,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)

function commandLine({ name, topics = [], excludedTopics = [], ...options }: LinkCommand<'promote'>): string {
  const { fence, waitMs, dryRun, accept = [] } = options
  return [
    'gregor link promote',
    ...[name, ...topics].map(quoted),
    ...(excludedTopics.length > 0 ? ['--exclude', quoted(excludedTopics.join(','))] : []),
    ...(fence === true ? ['--fence'] : []),
    ...(waitMs === undefined ? [] : [`--wait ${Math.ceil(waitMs / 1000)}s`]),
    ...(dryRun === true ? ['--dry-run'] : []),
    `--accept ${accept.join(',')}`
  ].join(' ')
}
