import { type InputOf, parsePastTime, type Session } from '@gregor/admin'
import { resetOffsets } from '@gregor/admin/groups'
import { InvalidInputError } from '@gregor/client'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export interface ResetOptions {
  readonly topic?: readonly string[]
  readonly allTopics?: true
  readonly toEarliest?: true
  readonly toLatest?: true
  readonly toOffset?: number
  readonly toDatetime?: string
  readonly shiftBy?: number
  readonly fromGroup?: string
  readonly share?: true
  readonly execute?: true
}

type Target = InputOf<typeof resetOffsets>['target']

export async function reset(session: Session, group: string, options: ResetOptions): Promise<Report> {
  const { topic: topics, allTopics, share, execute } = options
  const target = targetOf(options, session.clock.wallMs())
  if ((topics === undefined) === (allTopics === undefined))
    throw new InvalidInputError('specify the partitions with either --topic or --all-topics')
  const { isShare, ...json } = await resetOffsets.run(session, { group, target, topics, share, execute })
  const rows = json.partitions.map(({ topic, partition, from, to }) => [topic, partition, from, to])
  const note = json.executed
    ? `Group ${group} will resume from the new offsets.`
    : 'Nothing was changed: add --execute to commit the offsets.'
  const warning = isShare
    ? '\nA share group delivers every record starting at the new offsets, including records that were already acknowledged.'
    : ''
  return { json, text: `${table(['topic', 'partition', 'from', 'to'], rows)}\n${note}${warning}` }
}

function targetOf(
  { toEarliest, toLatest, toOffset, toDatetime, shiftBy, fromGroup }: ResetOptions,
  nowMs: number
): Target {
  const targets: Target[] = []
  if (toEarliest) targets.push({ kind: 'earliest' })
  if (toLatest) targets.push({ kind: 'latest' })
  if (toOffset !== undefined) targets.push({ kind: 'offset', offset: toOffset })
  if (toDatetime !== undefined) targets.push({ kind: 'time', timestampMs: parsePastTime(toDatetime, nowMs) })
  if (shiftBy !== undefined) targets.push({ kind: 'shift', by: shiftBy })
  if (fromGroup !== undefined) targets.push({ kind: 'group', group: fromGroup })
  if (targets.length !== 1)
    throw new InvalidInputError(
      'specify the new position with exactly one of --to-earliest, --to-latest, --to-offset, --to-datetime, --shift-by, --from-group'
    )
  return targets[0]!
}
