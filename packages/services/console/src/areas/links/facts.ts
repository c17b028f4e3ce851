import type { LinkRow, MirrorRow } from '@gregor/console-api/responses'
import { countText, durationText } from '@gregor/base/format'
import { gregor } from '../../ui/command-line.ts'

export const isReadOnly = ({ state }: MirrorRow): boolean => state !== 'promoted' && state !== 'failed-over'

/** Rounds up, so that a loss is never understated. */
export function secondsText(seconds: number | null): string {
  if (seconds === null) return 'Unknown'
  if (seconds < 10) return `${(Math.ceil(seconds * 10) / 10).toFixed(1)} s`
  return `${countText(Math.ceil(seconds))} s${seconds < 120 ? '' : ` (${durationText(seconds * 1000)})`}`
}

export const lossText = (seconds: number | null): string =>
  seconds === null ? 'an unknown amount' : `up to ${secondsText(seconds)}`

/** Returns the worst loss among the topics that were failed over. It is unknown if the loss of any topic is unknown. */
export function failoverOf({ mirrors }: Pick<LinkRow, 'mirrors'>) {
  const topics = mirrors.filter(({ state }) => state === 'failed-over')
  if (topics.length === 0) return undefined
  const worst = topics.reduce((most, { lostSeconds }) => Math.max(most, lostSeconds ?? Infinity), 0)
  return { topics: topics.length, lostSeconds: worst === Infinity ? null : worst }
}

/** Returns the commands that apply to a link in its current state, each with its purpose. */
export function nextSteps(link: LinkRow, bootstrap: string): (readonly [purpose: string, line: string])[] {
  const { name, state, mirrors, incidents } = link
  const here = (command: string, flag?: string) => gregor('link', command, name, flag, '--bootstrap', bootstrap)
  // A stopped mirror may not be able to resume. Its next step comes from its problem report instead.
  const isPaused = state === 'paused' || mirrors.some((one) => one.state === 'paused')
  const hasMirrors = mirrors.some(isReadOnly)
  const source = link.bootstrap.join(',')
  const steps = [
    [isPaused, 'Continue copying', here('resume')],
    [incidents.length > 0, 'Clear the incidents', here('acknowledge')],
    [hasMirrors, 'Move here as planned, without losing records', here('promote', '--dry-run')],
    [hasMirrors, 'Fail over if the source is lost', here('failover', '--dry-run')],
    [
      !mirrors.every(isReadOnly),
      'Make the old source a mirror of this cluster, if the old source runs Gregor',
      gregor('link', 'reverse', name, '--dry-run', '--source', bootstrap, '--bootstrap', source)
    ],
    [!hasMirrors, 'Delete the link and keep its topics', here('delete', '--dry-run')]
  ] as const
  return steps.filter(([applies]) => applies).map(([, purpose, line]) => [purpose, line])
}
