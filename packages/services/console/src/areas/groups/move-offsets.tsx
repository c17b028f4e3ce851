import { time } from '@gregor/base/format'
import type { GroupResponse, GroupPartition } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { useMemo } from 'preact/hooks'
import {
  bound,
  nowMs,
  Segments,
  TextField,
  timeProblem,
  timeText,
  timeZone,
  typedTime,
  zoneText
} from '../../ui/index.ts'
import { MoveDialog } from './move-dialog.tsx'
import { resetCommand } from './offsets.ts'

type WayName = 'earliest' | 'latest' | 'time' | 'offset' | 'shift' | 'group'

interface Way {
  readonly words: string
  readonly option: string
  readonly field?: { readonly label: string; readonly hint?: string }
}

const ways: Readonly<Record<WayName, Way>> = {
  earliest: { words: 'Earliest', option: '--to-earliest' },
  latest: { words: 'Latest', option: '--to-latest' },
  time: { words: 'Time', option: '--to-datetime', field: { label: 'First record at or after' } },
  offset: { words: 'Offset', option: '--to-offset', field: { label: 'New offset' } },
  shift: {
    words: 'Shift',
    option: '--shift-by',
    field: {
      label: 'Shift by',
      hint: '1 skips one record, and -100 rewinds by 100 records. Partitions without an offset are not shifted.'
    }
  },
  group: { words: 'Other group', option: '--from-group', field: { label: 'Copy from group' } }
}
const options = Object.entries(ways).map(([name, { words }]) => [name as WayName, words] as const)

const HOUR_MS = 3_600_000

export function MoveOffsets({ group, only }: { readonly group: GroupResponse; readonly only?: GroupPartition }) {
  const to = useSignal<WayName>('earliest')
  const typed = useSignal('')
  const topic = useSignal(only?.topic ?? '')
  const partitions = useSignal(String(only?.partition ?? ''))
  function choose(name: WayName): void {
    to.value = name
    typed.value = name === 'time' ? timeText(nowMs() - HOUR_MS).slice(0, 16) : ''
  }
  const { option, field } = ways[to.value]
  // An age is converted only once, so that the preview does not change with every render.
  const position = useMemo(() => positionOf(to.value, typed.value), [to.value, typed.value, timeZone.value])
  const scope = scopeOf(topic.value.trim(), partitions.value)
  const isComplete = field === undefined || !['', '-'].includes(position)
  return (
    <MoveDialog
      title={`Move the offsets of ${group.id}`}
      act="Move offsets"
      group={group.id}
      members={group.members.length}
      question={isComplete ? { to: to.value, [to.value]: position, topic: scope } : undefined}
      command={resetCommand(group.id, scope, field === undefined ? [option] : [option, position])}
    >
      <Segments label="Move to" options={options} value={to.value} onChange={choose} />
      <div class="columns">
        {field && (
          <TextField
            hint={to.value === 'time' && `Times are in ${zoneText()} unless you add a time zone.`}
            error={to.value === 'time' && typed.value !== '' && position === '' ? timeProblem : undefined}
            {...field}
            {...bound(typed)}
          />
        )}
        <TextField label="Topic" placeholder="All topics" suggestions={group.topics} {...bound(topic)} />
        <TextField
          label="Partitions"
          placeholder="All, or a list such as 0, 2"
          disabled={scope === undefined}
          {...bound(partitions)}
        />
      </div>
    </MoveDialog>
  )
}

function positionOf(way: WayName, typed: string): string {
  if (way === 'group') return typed
  if (way === 'time') return time(typedTime(typed) ?? -1) ?? ''
  // Offsets are displayed with commas, and users may paste them in that form.
  return typed.replaceAll(/[\s,+]/g, '')
}

/** Formats partitions as the command line does: `orders:0,2`. */
function scopeOf(topic: string, partitions: string): string | undefined {
  if (topic === '') return undefined
  const numbers = partitions.split(/[\s,]+/).filter((number) => number !== '')
  return numbers.length === 0 ? topic : `${topic}:${numbers.join(',')}`
}
