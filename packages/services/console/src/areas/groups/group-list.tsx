import type { GroupListResponse, GroupRow } from '@gregor/console-api/responses'
import { type Column, Command, Empty, Loaded, Page, SearchedTable, useResource } from '../../ui/index.ts'
import { Incomplete } from './incomplete.tsx'
import { DeletedGroups } from './kept-offsets.tsx'
import { NameLinks } from './name-links.tsx'
import { groupColumns, lagColumns } from './words.tsx'

const columns: readonly Column<GroupRow>[] = [
  ...groupColumns,
  { title: 'Topics', cell: ({ topics }) => <NameLinks area="topics" names={topics} /> },
  ...lagColumns
]

export function GroupList() {
  const list = useResource<GroupListResponse>('groups', { everyMs: 5000 })
  return (
    <Page
      title="Groups"
      summary="Groups and the topics that they read. Groups that lag by a minute or more are listed first."
    >
      <Loaded resource={list}>
        {({ groups, missing, isFiltered }) => (
          <>
            <Incomplete reasons={missing} />
            {groups.length > 0 && <Groups groups={groups} />}
            {groups.length === 0 && missing.length === 0 && <NoGroups isFiltered={isFiltered} />}
            <DeletedGroups existing={new Set(groups.map(({ id }) => id))} />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Groups({ groups }: Pick<GroupListResponse, 'groups'>) {
  return (
    <SearchedTable
      label="Groups"
      noun="group"
      hint="Find a group or topic"
      columns={columns}
      rows={groups}
      rowKey={({ id }) => id}
      words={({ id, topics }) => [id, ...topics]}
    />
  )
}

function NoGroups({ isFiltered }: Pick<GroupListResponse, 'isFiltered'>) {
  return (
    <Empty title={isFiltered ? 'No groups are visible to you' : 'No groups yet'}>
      {isFiltered && <p>You need the Describe permission on a group to see it.</p>}
      <p>
        A group appears when a consumer with a <code>group.id</code> joins or commits an offset.
      </p>
      <Command line="gregor consume TOPIC --group my-group" />
    </Empty>
  )
}
