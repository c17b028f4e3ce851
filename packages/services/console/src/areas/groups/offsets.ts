import { plural } from '@gregor/base/format'
import type { OffsetMove } from '@gregor/console-api/responses'
import { gregor } from '../../ui/command-line.ts'

export const partitionName = ({ topic, partition }: Pick<OffsetMove, 'topic' | 'partition'>): string =>
  `${topic}-${partition}`

/** Describes the effect of offset changes, such as `reads 5 records again and skips 1 record`. */
export function effectText(moves: readonly OffsetMove[]): string {
  const steps = moves.map(({ from, to }) => (from === null || to === null ? 0n : BigInt(to) - BigInt(from)))
  const again = steps.reduce((sum, step) => (step < 0n ? sum - step : sum), 0n)
  const skipped = steps.reduce((sum, step) => (step > 0n ? sum + step : sum), 0n)
  const gained = moves.filter(({ from }) => from === null).length
  const lost = moves.filter(({ to }) => to === null).length
  const effects = [
    again > 0n && `reads ${plural(again, 'record')} again`,
    skipped > 0n && `skips ${plural(skipped, 'record')}`,
    gained > 0 && `gets ${plural(gained, 'offset')}`,
    lost > 0 && `loses ${plural(lost, 'offset')}`
  ]
  return effects.filter((effect) => effect !== false).join(' and ') || 'stays where it is'
}

/** Returns the commands that set exactly these offsets. */
export function exactCommands(group: string, moves: readonly OffsetMove[], isShare = false): string {
  const lines = moves
    .filter(({ from, to }) => from !== to)
    .map(({ topic, partition, to }) =>
      to === null
        ? deleteOffsetsCommand(group, isShare ? topic : `${topic}:${partition}`)
        : resetCommand(group, `${topic}:${partition}`, ['--to-offset', to, ...(isShare ? ['--share'] : [])])
    )
  return [...new Set(lines)].join('\n')
}

export const deleteOffsetsCommand = (group: string, topic: string): string =>
  gregor('groups', 'delete-offsets', '--topic', topic, group.startsWith('-') && '--', group)

export function resetCommand(group: string, topic: string | undefined, target: readonly string[]): string {
  const partitions = topic === undefined ? ['--all-topics'] : ['--topic', topic]
  return gregor('groups', 'reset-offsets', ...partitions, ...target, '--execute', group.startsWith('-') && '--', group)
}
