import type { GroupResponse, GroupMemberRow } from '@gregor/console-api/responses'
import { Ago, type Column, countText, Dash, Empty, Table, Text } from '../../ui/index.ts'

export function Members({ group }: { readonly group: GroupResponse }) {
  const lags = new Map<string | null, bigint>()
  for (const { member, lag } of group.partitions) lags.set(member, (lags.get(member) ?? 0n) + BigInt(lag ?? 0))
  const lagOf = ({ id }: GroupMemberRow): bigint => lags.get(id) ?? 0n
  const lagColumn: Column<GroupMemberRow> = {
    title: 'Lag in records',
    kind: 'number',
    sortBy: (member) => Number(lagOf(member)),
    cell: (member) => countText(lagOf(member))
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
