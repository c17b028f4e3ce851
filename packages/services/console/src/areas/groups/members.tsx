import type { GroupResponse, GroupMemberRow, GroupPartition } from '@gregor/console-api/responses'
import { Ago, type Column, Dash, Empty, Table, Text } from '../../ui/index.ts'
import { boundOf, Lag } from './words.tsx'

export function Members({ group }: { readonly group: GroupResponse }) {
  const owned = new Map<string | null, GroupPartition[]>(group.members.map(({ id }) => [id, []]))
  for (const row of group.partitions) owned.get(row.member)?.push(row)
  const partitionsOf = ({ id }: GroupMemberRow) => owned.get(id) ?? []
  const lagOf = (member: GroupMemberRow): bigint =>
    partitionsOf(member).reduce((sum, { lag }) => sum + BigInt(lag ?? 0), 0n)
  const lagColumn: Column<GroupMemberRow> = {
    title: 'Lag in records',
    kind: 'number',
    sortBy: (member) => Number(lagOf(member)),
    cell: (member) => <Lag lag={String(lagOf(member))} bound={boundOf(partitionsOf(member))} />
  }
  const columns: readonly Column<GroupMemberRow>[] = [
    { title: 'Client', sortBy: ({ clientId }) => clientId, cell: (member) => <Client {...member} /> },
    { title: 'Host', sortBy: ({ host }) => host, cell: ({ host }) => <Text value={host} /> },
    { title: 'Partitions', cell: (member) => <Assignment {...member} /> },
    ...(group.share === null ? [lagColumn] : []),
    {
      title: 'Last heartbeat',
      kind: 'number',
      cell: ({ heardAtMs }) => (heardAtMs === null ? <Dash /> : <Ago ms={heardAtMs} />)
    }
  ]
  const empty = <Empty title="No members">A consumer becomes a member when it subscribes with this group id.</Empty>
  return <Table label="Members" columns={columns} rows={group.members} rowKey={({ id }) => id} empty={empty} />
}

function Client({ id, clientId, instanceId }: GroupMemberRow) {
  return (
    <>
      <Text strong value={clientId} />
      {instanceId !== null && (
        <small>
          Instance <Text value={instanceId} />
        </small>
      )}
      <Text small value={id} />
    </>
  )
}

function Assignment({ assignment, clientId }: GroupMemberRow) {
  if (assignment.length === 0)
    return <span class="muted">{clientId.startsWith('http-via-broker-') ? 'Any (HTTP workers)' : 'None'}</span>
  return (
    <>
      {assignment.map(({ topic, partitions }) => (
        <p key={topic}>
          <Text value={topic} /> <span class="muted">{partitions.toSorted((a, b) => a - b).join(', ')}</span>
        </p>
      ))}
    </>
  )
}
