import type { GroupResponse, GroupMemberRow, GroupPartition } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  actionColumn,
  Button,
  type Column,
  Count,
  countText,
  Dash,
  dialogFor,
  Empty,
  path,
  Table,
  Text,
  TextLink,
  withQuery
} from '../../ui/index.ts'
import { MoveOffsets } from './move-offsets.tsx'
import { partitionName } from './offsets.ts'
import { PartitionStory, Waiting } from './share.tsx'
import { boundOf, lagColumns } from './words.tsx'

export function Partitions({ group }: { readonly group: GroupResponse }) {
  const moved = useSignal<GroupPartition | undefined>(undefined)
  const members = new Map<string | null, GroupMemberRow>(group.members.map((member) => [member.id, member]))
  const deliveries = new Map(group.share?.partitions.map((row) => [partitionName(row), row]))
  // This table shows scheduled records in a separate column.
  const scheduled = group.share === null ? null : 0
  const first: readonly Column<GroupPartition>[] =
    group.share === null
      ? [
          { title: 'Member', cell: ({ member }) => <Reader member={members.get(member)} /> },
          { title: 'Committed', kind: 'number', cell: (row) => <Committed {...row} /> }
        ]
      : [
          { title: 'Records', cell: (row) => <Waiting counts={deliveries.get(partitionName(row))?.counts} /> },
          { title: 'Start', kind: 'number', cell: ({ committed }) => <Count value={committed} /> }
        ]
  function detail(row: GroupPartition) {
    const found = deliveries.get(partitionName(row))
    return found && (row.lag !== '0' || found.findings.length > 0) && <PartitionStory {...found} />
  }
  const columns: readonly Column<GroupPartition>[] = [
    {
      title: 'Partition',
      sortBy: partitionName,
      cell: (row) => <TextLink href={nextRecords(row)} value={partitionName(row)} />
    },
    ...first,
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
    ...lagColumns.map((column) => ({
      ...column,
      cell: (row: GroupPartition) => column.cell({ ...row, scheduled, bound: boundOf([row]) })
    })),
    actionColumn((row) => (
      <Button
        small
        changes
        label={`Move ${partitionName(row)}`}
        denied={group.denied.move}
        onClick={() => (moved.value = row)}
      >
        Move
      </Button>
    ))
  ]
  const empty = (
    <Empty title="No offsets">The group has no offsets in any topic that you have permission to describe.</Empty>
  )
  return (
    <>
      <Table
        label="Partitions"
        columns={columns}
        rows={group.partitions}
        rowKey={partitionName}
        detail={detail}
        empty={empty}
      />
      {dialogFor(moved, (row) => (
        <MoveOffsets group={group} only={row} />
      ))}
    </>
  )
}

function nextRecords({ topic, partition, committed, countedFrom }: GroupPartition): string {
  const at = countedFrom ?? committed
  return withQuery(path`#/topics/${topic}`, { partition, ...(at !== null && { from: 'offset', at }) })
}

function Committed({ committed, countedFrom, isUpperBound, lag }: GroupPartition) {
  if (committed !== null) return <Count value={committed} />
  const isStartKnown = countedFrom !== null && !isUpperBound && (lag !== '0' || countedFrom !== '0')
  return (
    <>
      <span class="muted">Never</span> {isStartKnown && <small>started at {countText(countedFrom)}</small>}
    </>
  )
}

function Reader({ member }: { readonly member: GroupMemberRow | undefined }) {
  if (member === undefined) return <Dash />
  return (
    <>
      <Text value={member.instanceId ?? member.clientId} /> <Text muted value={member.host} />
    </>
  )
}
