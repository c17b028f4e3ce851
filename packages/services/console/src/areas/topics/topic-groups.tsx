import type { TopicGroup, TopicGroups } from '@gregor/console-api/responses'
import { type Column, Command, Empty, gregor, Loaded, path, Table, Text, useResource } from '../../ui/index.ts'
import { Incomplete } from '../groups/incomplete.tsx'
import { groupColumns, lagColumns } from '../groups/words.tsx'

interface Props {
  readonly topic: string
}

const columns: readonly Column<TopicGroup>[] = [...groupColumns, ...lagColumns]

const useGroups = (topic: string) => useResource<TopicGroups>(path`topics/${topic}/groups`, { everyMs: 5000 })

const filtered = <p class="muted">Only the groups that you have permission to describe are shown.</p>

export function Groups({ topic }: Props) {
  const none = (
    <Empty title="No group reads this topic">
      <p>Consumers that do not join a group or commit offsets are not listed.</p>
      <Command line={gregor('consume', topic, '--group', 'my-group')} />
    </Empty>
  )
  return (
    <Loaded resource={useGroups(topic)}>
      {({ groups, missing, isFiltered }) => (
        <>
          <Incomplete reasons={missing} />
          {groups.length > 0 && <Table label="Groups" columns={columns} rows={groups} rowKey={({ id }) => id} />}
          {groups.length === 0 && missing.length === 0 && !isFiltered && none}
          {isFiltered && filtered}
        </>
      )}
    </Loaded>
  )
}

const affectedColumns: readonly Column<TopicGroup>[] = [
  { title: 'Read by', cell: ({ id }) => <Text value={id || '(no name)'} /> },
  groupColumns[1]!,
  lagColumns[0]
]

/** Names every group that reads a topic, for the dialog that deletes the topic. */
export function AffectedGroups({ topic }: Props) {
  return (
    <Loaded resource={useGroups(topic)}>
      {({ groups, missing, isFiltered }) => {
        const readers = groups.filter(({ isUnsubscribed }) => !isUnsubscribed)
        return (
          <>
            <Incomplete title="More groups may read this topic." reasons={missing} />
            {readers.length > 0 && (
              <Table label="Readers" columns={affectedColumns} rows={readers} rowKey={({ id }) => id} pageSize={10} />
            )}
            {readers.length === 0 && missing.length === 0 && !isFiltered && (
              <p class="muted">No group reads this topic. Consumers without a group may still read it.</p>
            )}
            {isFiltered && filtered}
          </>
        )
      }}
    </Loaded>
  )
}
