import { isOrphan, type Mirror } from '@gregor/metadata'
import type { PartitionReport } from '../reports.ts'
import { strandedRanges, withAcknowledged } from '../state/stranded.ts'
import { type CommandContext, problem, problemOf, RefusedError, refuseIfAny, requireLink } from './context.ts'
import {
  awaitReports,
  failing,
  inState,
  isWholeLink,
  LEADERS_TIMEOUT_MS,
  move,
  namedMirrors,
  namesOf,
  NOT_SELECTED,
  partitionsOf,
  selectReadOnly
} from './mirrors.ts'
import type { Change, ChangeResult, LinkCommand, LinkResults } from './types.ts'

export const changeResult = (
  { name, dryRun = false }: Change,
  topics: readonly string[],
  warnings: ChangeResult['warnings'] = []
): ChangeResult => ({ link: name, dryRun, topics, warnings })

function requireActive(context: CommandContext, name: string) {
  const link = requireLink(context, name)
  if (link.state !== 'ended') return link
  const nextStep = `To copy in the other direction, run \`gregor link reverse ${name}\` against the old source.`
  throw new RefusedError('conflict', problem('ended', `link ${name} has ended, and copies nothing`, nextStep))
}

export async function pauseLink(context: CommandContext, command: LinkCommand<'pause'>): Promise<ChangeResult> {
  const { name, groups } = requireActive(context, command.name)
  const mirrors = inState(selectReadOnly(context, name, command), 'copying')
  const warnings = problemOf(
    isWholeLink(command) || groups.length === 0 ? [] : namesOf(mirrors),
    'offsets-ahead',
    'group offsets are still copied while these topics are paused, so after a failover a job that writes to these topics may skip input',
    `If a job writes to them, pause the whole link instead, with \`gregor link pause ${name}\`.`
  )
  if (command.dryRun === true) return changeResult(command, namesOf(mirrors), warnings)
  if (isWholeLink(command)) await context.change({ kind: 'update-link', name, fields: { state: 'paused' } })
  else await move(context, name, mirrors, () => ({ from: ['copying'], state: 'paused' }))
  return changeResult(command, namesOf(mirrors), [...warnings, ...(await confirmPause(context, name, mirrors))])
}

const hasStoppedCopying = ({ state }: PartitionReport): boolean => state !== 'copying'

/** Waits for the leaders, which keep copying until they have applied the pause. Warns about those that are late. */
async function confirmPause(context: CommandContext, link: string, mirrors: readonly Mirror[]) {
  const reports = await awaitReports(context, { link, mirrors, timeoutMs: LEADERS_TIMEOUT_MS }, hasStoppedCopying)
  return problemOf(
    failing(partitionsOf(context, mirrors), reports, hasStoppedCopying),
    'pause-unconfirmed',
    'the pause is saved, but no leader has confirmed it for these partitions, so they may still copy records',
    'Run `gregor doctor` to find brokers that are down or slow.'
  )
}

/** Also restarts stopped mirrors. Such a mirror stops again if the cause has not been fixed. */
export async function resumeLink(context: CommandContext, command: LinkCommand<'resume'>): Promise<ChangeResult> {
  const { name, state } = requireActive(context, command.name)
  if (state === 'paused' && !isWholeLink(command))
    refuseIfAny([problem('paused', 'the whole link is paused', `Run \`gregor link resume ${name}\` without topics.`)])
  const selected = selectReadOnly(context, name, command).filter((one) => !(isWholeLink(command) && isOrphan(one)))
  const dropped = selected.filter(({ problem: why }) => why?.code === NOT_SELECTED)
  const stayStopped = problemOf(
    namesOf(dropped),
    NOT_SELECTED,
    "these topics stay stopped, because they do not match the link's patterns",
    `Select them again with \`gregor link alter ${name}\`.`
  )
  if (!isWholeLink(command)) refuseIfAny(stayStopped)
  const wanted = selected.filter((mirror) => !dropped.includes(mirror))
  const mirrors = inState(wanted, 'paused', 'stopped')
  const linkState = state === 'paused' ? 'running' : undefined
  if (command.dryRun !== true)
    await move(context, name, mirrors, () => ({ from: ['paused', 'stopped'], state: 'copying' }), linkState)
  const warnings = problemOf(
    namesOf(inState(mirrors, 'stopped')),
    'stopped',
    'copying had stopped for these topics, and will stop again if the cause has not been fixed',
    `Check \`gregor link status ${name}\` in a few seconds.`
  )
  return changeResult(command, namesOf(state === 'paused' ? wanted : mirrors), [...warnings, ...stayStopped])
}

export async function acknowledge(
  context: CommandContext,
  command: LinkCommand<'acknowledge'>
): Promise<LinkResults['acknowledge']> {
  const link = requireLink(context, command.name)
  const { name } = link
  const incidents = context.image.incidents.values(name)
  const ranges = strandedRanges(context.image, link)
  if (command.dryRun !== true && ranges.length > 0)
    await context.change({ kind: 'update-link', name, fields: { acknowledgedRanges: withAcknowledged(link, ranges) } })
  if (command.dryRun !== true && incidents.length > 0) await context.change({ kind: 'clear-incidents', link: name })
  const topics = [...new Set(namesOf([...incidents, ...ranges]))]
  return { ...changeResult(command, topics), incidents: incidents.length + new Set(namesOf(ranges)).size }
}

/** Keeps all topics, ACLs and group offsets. */
export async function deleteLink(context: CommandContext, command: LinkCommand<'delete'>): Promise<ChangeResult> {
  const { name, fencedTopics = [] } = requireLink(context, command.name)
  refuseIfAny(
    problemOf(
      namesOf(selectReadOnly(context, name, {})),
      'has-mirrors',
      `link ${name} still has read-only mirrors`,
      `Make them writable with \`gregor link promote ${name}\`, or, if the source is unavailable, with \`gregor link failover ${name}\`.`
    )
  )
  const topics = namesOf(namedMirrors(context, name))
  if (command.dryRun !== true) await context.change({ kind: 'delete-link', name })
  const warnings = problemOf(
    fencedTopics,
    'fence-remains',
    'a promotion added ACLs at the source that deny Write on these topics, and the link no longer tracks those ACLs',
    'If the source must accept writes again, remove its ACLs that deny Write to User:*.'
  )
  return changeResult(command, topics, warnings)
}
