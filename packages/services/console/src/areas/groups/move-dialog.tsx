import type {
  OffsetMove,
  OffsetPreviewResponse,
  OffsetsMovedResponse,
  PreviewedMove
} from '@gregor/console-api/responses'
import type { ComponentChildren } from 'preact'
import {
  ActDialog,
  api,
  Badge,
  Callout,
  type Column,
  Count,
  countText,
  Dash,
  notify,
  plural,
  Previewed,
  Table,
  Text,
  Time,
  usePreview,
  withQuery
} from '../../ui/index.ts'
import { effectText, exactCommands, partitionName } from './offsets.ts'

/** `isShare` sets the type of the group if the group does not exist yet. */
export function applyMoves(
  group: string,
  moves: readonly OffsetMove[],
  isShare: boolean
): Promise<OffsetsMovedResponse> {
  const bare = moves.map(({ topic, partition, from, to }) => ({ topic, partition, from, to }))
  return api.post(withQuery('group/offsets', { id: group }), { moves: bare, isShare })
}

export function StopFirst({ members }: { readonly members: number }) {
  if (members === 0) return null
  return (
    <Callout tone="warn">
      <strong>Stop its consumers first.</strong> The group has {plural(members, 'member')}. You can leave this dialog
      open until they have left.
    </Callout>
  )
}

interface MoveDialogProps {
  readonly title: string
  readonly act: string
  readonly group: string
  readonly members: number
  /** The body of the preview request. Undefined while the form is incomplete. */
  readonly question: object | undefined
  /** Defaults to one command per partition. */
  readonly command?: string
  readonly children: ComponentChildren
}

/** Previews an offset change. If the user confirms it, exactly the previewed offsets are applied. */
export function MoveDialog({ group, members, question, command, children, ...dialog }: MoveDialogProps) {
  // Members commit their offsets when they leave, so refresh the preview when the member count changes.
  const preview = usePreview<OffsetPreviewResponse>(
    withQuery('group/preview', { id: group }),
    question && { ...question, members }
  )
  const { moves = [], isShare = false } = preview.data ?? {}
  async function move(): Promise<void> {
    const { undo } = await applyMoves(group, moves, isShare)
    notify(`Group ${group} ${effectText(moves)}.`, {
      undo: () => applyMoves(group, undo, isShare),
      undoLabel: 'Restore'
    })
  }
  const isReady = preview.isCurrent && members === 0 && moves.some(({ from, to }) => from !== to)
  return (
    <ActDialog
      {...dialog}
      wide
      command={command ?? exactCommands(group, moves, isShare)}
      disabled={!isReady}
      onAct={move}
    >
      <StopFirst members={members} />
      {children}
      <Previewed preview={preview} idle="Fill in the new position to see what changes.">
        {() => <Moves moves={moves} isShare={isShare} />}
      </Previewed>
    </ActDialog>
  )
}

const columns: readonly Column<PreviewedMove>[] = [
  { title: 'Partition', cell: (move) => <Text value={partitionName(move)} /> },
  { title: 'Old → new', cell: (move) => <Change {...move} /> },
  { title: 'Next record', kind: 'wide', cell: ({ next }) => <Next next={next} /> }
]

function Moves({ moves, isShare }: OffsetPreviewResponse) {
  if (moves.length === 0) return <Callout>There are no offsets to move. Choose a topic and a position.</Callout>
  return (
    <>
      <Table label="Preview" columns={columns} rows={moves} rowKey={partitionName} pageSize={10} />
      <p role="status">
        <strong>The group {effectText(moves)}.</strong> <span class="muted">The old offsets are kept for a day.</span>
      </p>
      {isShare && (
        <Callout>
          A share group receives all records from its new start offset onward, even if they were already acknowledged.
          Their delivery counts are reset.
        </Callout>
      )}
    </>
  )
}

function Change(move: PreviewedMove) {
  const { from, to, wanted } = move
  return (
    <>
      <span class="muted">
        <Count value={from} /> →{' '}
      </span>
      <strong>
        <Count value={to} />
      </strong>
      <small>
        {effectText([move])}
        {wanted !== null && `; ${countText(wanted)} is outside the log`}
      </small>
    </>
  )
}

function Next({ next }: Pick<PreviewedMove, 'next'>) {
  if (next === null) return <Dash />
  if (next === 'end') return <span class="muted">The next record to be written</span>
  return (
    <>
      {next.value === null ? <Badge>null</Badge> : <Text mono value={next.value} />}
      <small>
        <Time ms={next.timestampMs} />
        {next.key !== null && (
          <>
            {' '}
            · key <Text value={next.key} />
          </>
        )}
      </small>
    </>
  )
}
