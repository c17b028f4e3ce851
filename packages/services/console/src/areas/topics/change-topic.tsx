import type { TopicPartitionRow, TopicSummary } from '@gregor/console-api/responses'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import {
  ActDialog,
  api,
  Callout,
  durationText,
  gregor,
  navigate,
  notify,
  path,
  plural,
  TextField
} from '../../ui/index.ts'
import { PartitionSelect } from './partition-select.tsx'
import { AffectedGroups } from './topic-groups.tsx'

interface Props {
  readonly topic: TopicSummary
}

export function DeleteTopic({
  topic: { name, undeleteMs, mirror },
  facts
}: Props & { readonly facts: ComponentChildren }) {
  async function remove(): Promise<void> {
    // Do not use `api.delete`, because it would make this page reload the deleted topic.
    await api.open('DELETE', path`/admin/v1/topics/${name}`)
    notify(`Deleted ${name}.`)
    navigate('#/topics', { replace: true })
  }
  return (
    <ActDialog
      danger
      title={`Delete ${name}`}
      act={undeleteMs > 0 ? `Delete ${name}` : `Delete ${name} permanently`}
      confirmName={name}
      command={gregor('topics', 'delete', name)}
      onAct={remove}
    >
      {undeleteMs > 0 ? (
        <Callout tone="warn">
          For {durationText(undeleteMs)}, <code>gregor topics undelete {name}</code> can restore the records that are in
          the bucket. Newer records and the committed offsets for the topic are deleted permanently.
        </Callout>
      ) : (
        <Callout tone="warn">The topic, its records and the committed offsets for it are deleted permanently.</Callout>
      )}
      {mirror && (
        <Callout>
          Only the mirror is deleted. While link {mirror.link} runs and the source has this topic, the link copies the
          topic again from the start.
        </Callout>
      )}
      {facts}
      <AffectedGroups topic={name} />
    </ActDialog>
  )
}

export function AddPartitions({ topic: { name, partitions: before } }: Props) {
  const [partitions, setPartitions] = useState(String(before + 1))
  const added = /^\d+$/.test(partitions) ? Number(partitions) - before : 0
  async function grow(): Promise<void> {
    await api.patch(path`/admin/v1/topics/${name}`, { partitions: Number(partitions) })
    notify(`Topic ${name} now has ${plural(partitions, 'partition')}.`)
  }
  return (
    <ActDialog
      title={`Add partitions to ${name}`}
      act={`Add ${added > 0 ? plural(added, 'partition') : 'partitions'}`}
      disabled={added <= 0}
      command={gregor('topics', 'alter', name, '--partitions', partitions)}
      onAct={grow}
    >
      <TextField
        numeric
        label="Total partitions"
        hint={`The topic currently has ${plural(before, 'partition')}.`}
        value={partitions}
        onChange={setPartitions}
      />
      <Callout tone="warn">
        Partitions cannot be removed later. Keys will map to different partitions, so a new record may be read before an
        older record with the same key.
      </Callout>
    </ActDialog>
  )
}

export function DeleteRecords({ topic, partitions }: Props & { readonly partitions: readonly TopicPartitionRow[] }) {
  const { name } = topic
  const [partition, setPartition] = useState('')
  const [typed, setTyped] = useState('')
  const chosen = partitions.find((row) => String(row.partition) === partition)
  const before = chosen === undefined ? '' : typed.trim()
  const isValid = before === '' || (/^\d+$/.test(before) && BigInt(before) <= BigInt(chosen?.end ?? 0))
  const bounds = chosen && `An offset from ${chosen.start ?? 0} to ${chosen.end ?? 'its end'}.`
  async function trim(): Promise<void> {
    await api.post(path`/admin/v1/topics/${name}/trim`, {
      partition: chosen?.partition,
      before: before === '' ? 'latest' : Number(before)
    })
    notify(`Deleted records of ${name}.`)
  }
  return (
    <ActDialog
      danger
      title={`Delete records of ${name}`}
      act="Delete permanently"
      confirmName={name}
      disabled={!isValid}
      command={gregor(
        'topics',
        'trim',
        name,
        '--before',
        before || 'latest',
        ...(chosen ? ['--partition', partition] : [])
      )}
      onAct={trim}
    >
      <div class="columns">
        <PartitionSelect partitions={topic.partitions} value={partition} onChange={setPartition} />
        <TextField
          numeric
          label="Before offset"
          placeholder="The end"
          disabled={!chosen}
          hint={bounds}
          error={isValid ? undefined : bounds}
          value={before}
          onChange={setTyped}
        />
      </div>
      {isValid && (
        <Callout tone="warn">
          This deletes {plural(recordsBefore(chosen ? [chosen] : partitions, before), 'record')}, even if some groups
          have not read them yet.
        </Callout>
      )}
    </ActDialog>
  )
}

function recordsBefore(partitions: readonly TopicPartitionRow[], before: string): bigint {
  return partitions
    .map(({ start, end }) => BigInt(before || (end ?? 0)) - BigInt(start ?? 0))
    .reduce((sum, records) => (records > 0n ? sum + records : sum), 0n)
}
