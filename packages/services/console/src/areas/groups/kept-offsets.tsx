import type { GroupResponse, KeptOffsetsRow } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  actionColumn,
  Button,
  type Column,
  countText,
  dialogFor,
  Empty,
  Loaded,
  Section,
  Table,
  Text,
  Time,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { MoveDialog } from './move-dialog.tsx'

const acts = { move: 'Before an offset change', delete: 'Before the group was deleted' }

export function EarlierOffsets({ group: { id, members } }: { readonly group: GroupResponse }) {
  const kept = useResource<KeptOffsetsRow[]>(withQuery('kept-offsets', { id }), { everyMs: 0 })
  return (
    <Loaded resource={kept}>
      {(rows) =>
        rows.length === 0 ? (
          <Empty title="No earlier offsets">
            When this group's offsets are moved in the console, the previous offsets are kept here for one day.
          </Empty>
        ) : (
          <KeptTable
            label="Earlier offsets"
            rows={rows}
            members={members.length}
            first={{ title: 'Offsets', cell: ({ act }) => acts[act] }}
          />
        )
      }
    </Loaded>
  )
}

export function DeletedGroups({ existing }: { readonly existing: ReadonlySet<string> }) {
  const { data = [] } = useResource<KeptOffsetsRow[]>('kept-offsets', { everyMs: 0 })
  const deleted = data.filter(({ act, group }) => act === 'delete' && !existing.has(group))
  const newest = deleted.filter((row) => deleted.find(({ group }) => group === row.group) === row)
  if (newest.length === 0) return null
  return (
    <Section title="Deleted groups" summary="Their offsets are kept for a day.">
      <KeptTable
        label="Deleted groups"
        rows={newest}
        members={0}
        first={{ title: 'Group', cell: ({ group }) => <Text value={group} /> }}
      />
    </Section>
  )
}

interface KeptTableProps {
  readonly label: string
  readonly rows: readonly KeptOffsetsRow[]
  readonly members: number
  readonly first: Column<KeptOffsetsRow>
}

function KeptTable({ label, rows, members, first }: KeptTableProps) {
  const chosen = useSignal<KeptOffsetsRow | undefined>(undefined)
  const columns: readonly Column<KeptOffsetsRow>[] = [
    first,
    { title: 'When', cell: ({ atMs }) => <Time ms={atMs} /> },
    { title: 'By', cell: ({ principal }) => <Text value={principal} /> },
    { title: 'Partitions', kind: 'number', cell: ({ partitions }) => countText(partitions) },
    actionColumn((row) => (
      <Button small changes denied={row.denied} onClick={() => (chosen.value = row)}>
        Restore
      </Button>
    ))
  ]
  return (
    <>
      <Table label={label} columns={columns} rows={rows} rowKey={({ id }) => id} />
      {dialogFor(chosen, (kept) => (
        <MoveDialog
          title={`Restore the offsets of ${kept.group}`}
          act="Restore offsets"
          group={kept.group}
          members={members}
          question={{ kept: kept.id }}
        >
          <p>
            The group returns to the offsets that it had at <Time ms={kept.atMs} />.
          </p>
        </MoveDialog>
      ))}
    </>
  )
}
