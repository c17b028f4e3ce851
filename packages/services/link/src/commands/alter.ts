import { isReadOnly, type Link, type LinkProblem } from '@gregor/metadata'
import { groupMatcher, topicMatcher } from '../state/select-topics.ts'
import { checkFromAllBrokers } from './check-source.ts'
import {
  atSource,
  type CommandContext,
  problem,
  problemOf,
  RefusedError,
  refuseIfAny,
  requireLink,
  withSource
} from './context.ts'
import { awaitMirrors, checkTopics, validate } from './create.ts'
import { changeResult } from './manage.ts'
import { inState, move, namedMirrors, namesOf, NOT_SELECTED } from './mirrors.ts'
import { listSourceGroups } from './source-topics.ts'
import type { LinkCommand, LinkResults } from './types.ts'

type Command = LinkCommand<'alter'>

const settings = ['bootstrap', 'client', 'bytesPerSecond', 'topics', 'excludedTopics', 'groups'] as const

/** Changes a link's settings. The mirrors keep their records, and continue where they are. */
export async function alter(context: CommandContext, command: Command): Promise<LinkResults['alter']> {
  const { name, unset = [] } = command
  validate(name, command)
  const before = requireLink(context, name)
  const both = unset.filter((key) => command[key] !== undefined)
  const [contradiction] = problemOf(both, 'invalid-settings', 'these settings are both set and removed', 'Choose one.')
  if (contradiction !== undefined) throw new RefusedError('invalid', contradiction)
  const given = settings.filter((key) => command[key] !== undefined || unset.some((one) => one === key))
  requireEffect(before, given)
  const link: Link = { ...before, ...Object.fromEntries(given.map((key) => [key, command[key]])) }
  const changed = given.filter((key) => JSON.stringify(link[key]) !== JSON.stringify(before[key]))
  const needsSource = given.some((key) => key !== 'bytesPerSecond')
  const { added, warnings } = needsSource ? await check(context, before, link, command) : { added: [], warnings: [] }
  if (command.dryRun !== true && changed.length > 0) {
    const fields = Object.fromEntries(changed.map((key) => [key, link[key]]))
    await context.change({ kind: 'update-link', name, fields, unset })
    const kept = unset.filter((key) => requireLink(context, name)[key] !== undefined)
    const nextStep = 'Run the command again when all nodes have the same release.'
    refuseIfAny(problemOf(kept, 'too-old', "the controller's release cannot remove these settings", nextStep))
  }
  const { stopped, resumed } = await followPatterns(context, link, command)
  if (command.dryRun !== true && link.state === 'running') warnings.push(...(await awaitMirrors(context, name, added)))
  const topics = [...added, ...resumed].sort()
  return { ...changeResult(command, topics, [...warnings, ...stoppedWarning(name, stopped)]), changed, stopped }
}

function requireEffect({ name, state }: Link, given: readonly (typeof settings)[number][]): void {
  if (given.length === 0) {
    const nextStep = 'Give topics, or one of --source, --client, --rate, --exclude and --groups.'
    throw new RefusedError('invalid', problem('invalid-settings', 'no setting to change was given', nextStep))
  }
  if (state !== 'ended' || given.every((key) => key === 'bootstrap' || key === 'client')) return
  const nextStep = 'It only watches the old source, so only --source and --client can be changed.'
  refuseIfAny([problem('ended', `link ${name} has ended, and copies nothing`, nextStep)])
}

/** Uses only the new addresses, and accepts only the cluster that the link has copied so far. */
async function check(context: CommandContext, before: Link, link: Link, command: Command) {
  const { warnings } = await checkFromAllBrokers(context, link)
  if (link.state === 'ended') return { added: [], warnings }
  return withSource(context, link, async (source) => {
    const found = await atSource(link, checkTopics(context, source, link, { given: command, before }))
    const groups = command.groups === undefined ? [] : await atSource(link, listSourceGroups(source))
    const [wasCopied, isCopied] = [groupMatcher(before), groupMatcher(link)]
    const dropped = [
      ...problemOf(
        before.excludedTopics.filter((pattern) => !link.excludedTopics.includes(pattern)),
        'exclusions-replaced',
        'these exclusions no longer apply',
        '--exclude replaces the whole list. To keep an exclusion, give it again.'
      ),
      ...problemOf(
        groups.filter((group) => wasCopied(group) && !isCopied(group)),
        'groups-not-selected',
        'the offsets of these groups are no longer copied',
        'They keep the offsets that they have here, so after a change of sides they would read records again.'
      )
    ]
    return { added: found.topics, warnings: [...warnings, ...found.warnings, ...dropped] }
  })
}

/** Stops the mirrors that the patterns no longer select, and restarts those that they select again. */
async function followPatterns(context: CommandContext, link: Link, { topics, excludedTopics, dryRun }: Command) {
  const mirrors = (topics ?? excludedTopics) ? namedMirrors(context, link.name).filter(isReadOnly) : []
  const isSelected = topicMatcher(link)
  const stopped = inState(mirrors, 'copying', 'paused').filter(({ topic }) => !isSelected(topic))
  const resumed = mirrors.filter(({ topic, problem: why }) => why?.code === NOT_SELECTED && isSelected(topic))
  if (dryRun !== true) {
    await move(context, link.name, stopped, ({ topic }) => ({
      from: ['copying', 'paused'],
      state: 'stopped',
      problem: problem(NOT_SELECTED, `Topic ${topic} no longer matches the link's patterns.`, choices(link.name))
    }))
    await move(context, link.name, resumed, () => ({ from: ['stopped'], state: 'copying' }))
  }
  return { stopped: namesOf(stopped), resumed: namesOf(resumed) }
}

const choices = (link: string): string =>
  `Such a mirror keeps its records and stays read-only. Delete the topic here, make it writable with \`gregor link failover ${link} TOPIC\`, or select it again with \`gregor link alter ${link}\`.`

const stoppedWarning = (link: string, topics: readonly string[]): LinkProblem[] =>
  problemOf(
    topics,
    NOT_SELECTED,
    'these mirrors no longer match the patterns, so copying stops for them',
    choices(link)
  )
