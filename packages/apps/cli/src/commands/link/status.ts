import type { Session } from '@gregor/admin'
import { describeLinks, type LinkStatus } from '@gregor/admin/links'
import { groupBy } from '@gregor/base'
import { count, duration, time } from '@gregor/base/format'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import { differenceText, labeledText, namesText, problemText } from './shared.ts'

type Mirror = LinkStatus['mirrors'][number]

/** Limits only the text output. `--json` lists all problems and incidents. */
const PROBLEMS_MAX = 10

export async function status(session: Session, name: string | undefined): Promise<Report> {
  const json = await describeLinks.run(session, { name })
  const text = json.links.map((link) => linkText(link, name !== undefined)).join('\n\n')
  return {
    json,
    text: text || 'This cluster has no links. `gregor link create` copies topics from another cluster.',
    healthy: json.links.every(({ healthy }) => healthy)
  }
}

const isReadOnly = ({ state }: Mirror): boolean => state !== 'promoted' && state !== 'failed-over'
const secondsText = (seconds: number | null): string => (seconds === null ? 'unknown' : duration(seconds * 1000))

export function linkText(link: LinkStatus, listsTopics: boolean): string {
  const { name, mirrors, localGroups, incidents } = link
  const states = Array.from(
    groupBy(mirrors, ({ state }) => state),
    ([state, same]) => `${same.length} ${state}`
  )
  const isCopying = mirrors.some(isReadOnly)
  const age = link.offsetsAgeSeconds === null ? 'not applied yet' : `${secondsText(link.offsetsAgeSeconds)} old`
  const lines = [
    `Link ${name} from ${link.bootstrap.join(',')} (cluster ${link.sourceClusterId})`,
    `state: ${link.state}${link.forwardsWrites && isCopying ? ', forwarding writes to the source' : ''}`,
    `topics: ${states.join(', ') || 'none'}`,
    isCopying && `recovery point: ${secondsText(link.recoveryPointSeconds)}`,
    isCopying && `lag: ${link.lag === null ? 'unknown' : count(link.lag, 'record')}`,
    isCopying && link.copiedGroups > 0 && `group offsets: ${count(link.copiedGroups, 'group')}, ${age}`,
    localGroups.length > 0 &&
      `groups that read mirrors here, and keep their own offsets for them: ${namesText(localGroups)}`
  ]
  const problems = link.problems.map((problem) => labeledText('problem', problem))
  const messages = new Set(link.problems.map(({ message }) => message))
  const differences = shortened(link.differences.filter(({ message }) => !messages.has(message)).map(differenceText))
  const heading = link.state === 'ended' && differences.length > 0 ? ['When the link ended, this differed:'] : []
  const events = incidents.toReversed().map((incident) => {
    const place = incident.partition === null ? incident.topic : `${incident.topic}-${incident.partition}`
    return `incident in ${place} at ${time(incident.atMs)}: ${problemText(incident)}`
  })
  return [
    lines.filter((line) => line !== false).join('\n'),
    listsTopics && mirrors.length > 0 ? mirrorsTable(mirrors) : '',
    shortened(problems).join('\n'),
    [...heading, ...differences].join('\n'),
    events.length > 0
      ? [...shortened(events), `\`gregor link acknowledge ${name}\` clears the incidents.`].join('\n')
      : ''
  ]
    .filter((part) => part !== '')
    .join('\n\n')
}

const shortened = (items: readonly string[]): readonly string[] =>
  items.length > PROBLEMS_MAX
    ? [...items.slice(0, PROBLEMS_MAX), `--json lists ${items.length - PROBLEMS_MAX} more.`]
    : items

const mirrorsTable = (mirrors: readonly Mirror[]): string =>
  table(
    ['topic', 'state', 'partitions', 'lag', 'recovery point'],
    mirrors.map((mirror) => {
      const { topic, state, partitions, lag, recoveryPointSeconds, lostSeconds } = mirror
      const lost = state === 'failed-over' ? `${secondsText(lostSeconds)} at the failover` : null
      return [topic, state, partitions, lag, isReadOnly(mirror) ? secondsText(recoveryPointSeconds) : lost]
    })
  )
