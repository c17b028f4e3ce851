import type { GroupResponse, GroupEventRow } from '@gregor/console-api/responses'
import { Badge, type Column, Empty, Table, Text, Time, type Tone } from '../../ui/index.ts'

const tones: Readonly<Record<string, Tone>> = { joined: 'ok', left: 'warn', refused: 'bad' }

const columns: readonly Column<GroupEventRow>[] = [
  { title: 'Time', kind: 'narrow', cell: ({ atMs }) => <Time ms={atMs} /> },
  { title: 'Event', kind: 'narrow', cell: ({ what }) => <Badge tone={tones[what] ?? 'neutral'}>{what}</Badge> },
  {
    title: 'Client',
    cell: ({ clientId, host }) =>
      clientId !== null && (
        <>
          <Text value={clientId} /> <Text muted value={host ?? ''} />
        </>
      )
  },
  {
    title: 'Detail',
    kind: 'wide',
    cell: ({ detail, had }) => (
      <>
        <Text value={detail} />
        {had.length > 0 && (
          <small>
            Was assigned <Text value={had.join(', ')} />
          </small>
        )}
      </>
    )
  },
  { title: 'Epoch', kind: 'number', cell: ({ epoch }) => epoch }
]

export function History({ group: { history, coordinator } }: { readonly group: GroupResponse }) {
  if (history === null)
    return <Empty title="No history">Broker {coordinator} did not return the history. This page keeps retrying.</Empty>
  const { events, sinceMs } = history
  const empty = (
    <Empty title="No events yet">When a member joins or leaves, the event and its reason appear here.</Empty>
  )
  return (
    <>
      <Table
        label="History"
        columns={columns}
        rows={events}
        rowKey={(event) => events.length - events.indexOf(event)}
        empty={empty}
      />
      <small>
        The latest events since <Time ms={sinceMs} />, when broker {coordinator} became the coordinator.
      </small>
    </>
  )
}
