import type { GroupResponse } from '@gregor/console-api/responses'
import { useState } from 'preact/hooks'
import { ActDialog, Callout, DialogButton, notify, plural, Select } from '../../ui/index.ts'
import { applyMoves } from './move-dialog.tsx'
import { NameLinks } from './name-links.tsx'
import { deleteOffsetsCommand } from './offsets.ts'

/** Points out the offsets in topics that a running group no longer subscribes to, and offers to delete them. */
export function UnsubscribedTopics({ group }: { readonly group: GroupResponse }) {
  const topics = [...new Set(group.partitions.filter((row) => row.isUnsubscribed).map(({ topic }) => topic))]
  if (topics.length === 0) return null
  return (
    <Callout>
      <div class="stack">
        <p>
          <strong>The group has offsets in {plural(topics.length, 'topic')} that no member subscribes to.</strong> These
          offsets do not count as lag.
        </p>
        <div class="row">
          <NameLinks area="topics" names={topics} />
          <DialogButton
            small
            denied={group.denied.delete ?? group.denied.move}
            dialog={<DeleteOffsets group={group} topics={topics} />}
          >
            Delete offsets
          </DialogButton>
        </div>
      </div>
    </Callout>
  )
}

function DeleteOffsets({ group, topics }: { readonly group: GroupResponse; readonly topics: readonly string[] }) {
  const { id, partitions } = group
  const [topic, setTopic] = useState(topics[0]!)
  const moves = partitions
    .filter((row) => row.topic === topic && row.isUnsubscribed)
    .map(({ partition, committed }) => ({ topic, partition, from: committed, to: null }))
  async function remove(): Promise<void> {
    await applyMoves(id, moves, false)
    notify(`Deleted the offsets of group ${id} in ${topic}.`)
  }
  return (
    <ActDialog
      danger
      title={`Delete offsets of ${id}`}
      act={`Delete ${plural(moves.length, 'offset')}`}
      disabled={moves.length === 0}
      command={deleteOffsetsCommand(id, topic)}
      onAct={remove}
    >
      <Select label="Topic" options={topics} value={topic} onChange={setTopic} />
      <p>
        The consumers can keep running. If the group subscribes to this topic again, it starts at the position set by{' '}
        <code>auto.offset.reset</code>. For one day, you can stop the group and restore the offsets in the Undo tab.
      </p>
    </ActDialog>
  )
}
