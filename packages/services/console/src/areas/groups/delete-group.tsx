import type { GroupResponse, GroupPartition, OffsetsMovedResponse } from '@gregor/console-api/responses'
import { ActDialog, api, type Column, Count, gregor, navigate, notify, Table, Text, withQuery } from '../../ui/index.ts'
import { applyMoves, StopFirst } from './move-dialog.tsx'
import { partitionName } from './offsets.ts'

const columnsOf = (isShare: boolean): readonly Column<GroupPartition>[] => [
  { title: 'Partition', cell: (row) => <Text value={partitionName(row)} /> },
  { title: isShare ? 'Start' : 'Committed', kind: 'number', cell: ({ committed }) => <Count value={committed} /> },
  { title: 'Lag in records', kind: 'number', cell: ({ lag }) => <Count value={lag} /> }
]

export function DeleteGroup({ group }: { readonly group: GroupResponse }) {
  const { id, members } = group
  const isShare = group.share !== null
  const offsets = group.partitions.filter(({ committed }) => committed !== null)
  async function remove(): Promise<void> {
    const { undo } = await api.delete<OffsetsMovedResponse>(withQuery('group', { id }))
    navigate('#/groups', { replace: true })
    notify(`Group ${id} was deleted.`, {
      undo: undo.length === 0 ? undefined : () => applyMoves(id, undo, isShare),
      undoLabel: 'Restore'
    })
  }
  const command = gregor('groups', 'delete', id.startsWith('-') && '--', id)
  return (
    <ActDialog
      title={`Delete group ${id}`}
      act={`Delete ${id}`}
      danger
      disabled={members.length > 0}
      command={command}
      onAct={remove}
    >
      <StopFirst members={members.length} />
      <p>
        The group loses its offsets. If a consumer rejoins, it starts at the position set by{' '}
        <code>{isShare && 'share.'}auto.offset.reset</code>. You can restore the offsets for one day
        {isShare && ', but not the acknowledgements of later records'}.
      </p>
      <Table
        label="Offsets"
        columns={columnsOf(isShare)}
        rows={offsets}
        rowKey={partitionName}
        pageSize={10}
        empty={<p class="muted">The group has no offsets in any topic that you have permission to describe.</p>}
      />
    </ActDialog>
  )
}
