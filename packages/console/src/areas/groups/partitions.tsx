import type { GroupAnswer, GroupMemberRow, GroupPartition } from '@gregor/console-api/answers'
import { useSignal } from '@preact/signals'
import { Button, type Column, countText, Empty, path, Table, Text, withQuery } from '../../ui/index.ts'
import { MoveOffsets } from './move-offsets.tsx'
import { partitionName } from './offsets.ts'
import { Count, Dash, lagColumns } from './words.tsx'

export function Partitions({ group }: { readonly group: GroupAnswer }) {
  const moved = useSignal<GroupPartition | undefined>(undefined)
  const members = new Map<string | null, GroupMemberRow>(group.members.map((member) => [member.id, member]))
  const columns: readonly Column<GroupPartition>[] = [
    {
      title: 'Partition',
      sortBy: partitionName,
      cell: (row) => (
        <a href={nextRecords(row)}>
          <Text value={partitionName(row)} />
        </a>
      )
    },
    { title: 'Member', cell: ({ member }) => <Reader member={members.get(member)} /> },
    { title: 'Committed', kind: 'number', cell: ({ committed }) => <Count value={committed} /> },
    {
      title: 'End',
      kind: 'number',
      cell: ({ end, heldAt }) => (
        <>
          <Count value={end} />
          {heldAt !== null && <small>stable to {countText(heldAt)}</small>}
        </>
      )
    },
    ...lagColumns,
    {
      title: 'Actions',
      kind: 'actions',
      cell: (row) => (
        <Button
          small
          changes
          label={`Move ${partitionName(row)}`}
          denied={group.denied.move}
          onClick={() => (moved.value = row)}
        >
          Move
        </Button>
      )
    }
  ]
  const empty = <Empty title="No offsets">The group has committed nothing in the topics that you may describe.</Empty>
  return (
    <>
      <Table label="Partitions" columns={columns} rows={group.partitions} rowKey={partitionName} empty={empty} />
      {moved.value && <MoveOffsets group={group} only={moved.value} onClose={() => (moved.value = undefined)} />}
    </>
  )
}

function nextRecords({ topic, partition, committed }: GroupPartition): string {
  return withQuery(path`#/topics/${topic}`, { partition, ...(committed !== null && { from: 'offset', at: committed }) })
}

function Reader({ member }: { readonly member: GroupMemberRow | undefined }) {
  if (member === undefined) return <Dash />
  return (
    <>
      <Text value={member.instanceId ?? member.clientId} />{' '}
      <span class="muted">
        <Text value={member.host} />
      </span>
    </>
  )
}
