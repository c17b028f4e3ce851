import type { RecordPlace, ResentRecords, TopicSummary } from '@gregor/console-api/responses'
import { useState } from 'preact/hooks'
import { ActDialog, api, Callout, Checkbox, notify, path, plural } from '../../ui/index.ts'
import { resendCommand } from './commands.ts'
import { PartitionWarning, TopicField } from './topic-field.tsx'

interface Props {
  readonly topic: TopicSummary
  readonly records: readonly RecordPlace[]
  /** Called with the records that were not written, so that a retry can resend just those. */
  readonly onLeft: (records: readonly RecordPlace[]) => void
}

/** Common prefixes and suffixes of dead-letter topics. */
const deadLetters = /^dl[qt][._-]|[._-](?:dl[qt]|dead[._-]?letters?)$/i

export function Resend({ topic: { name: topic, deadLettersOf }, records: rows, onLeft }: Props) {
  const hasRedrive = deadLettersOf.length > 0
  const [to, setTo] = useState(hasRedrive ? '' : topic.replace(deadLetters, ''))
  const [keepsPartition, setKeepsPartition] = useState(true)
  const records = rows.map(({ partition, offset }) => ({ partition, offset }))
  async function resend(): Promise<void> {
    const { written, failure, left } = await api.post<ResentRecords>(path`topics/${topic}/records/resend`, {
      to,
      keepsPartition,
      records
    })
    const done = `Resent ${plural(written, 'record')} to ${to}.`
    onLeft(left)
    if (failure !== null) throw new Error(`${done} The remaining records are still selected: ${failure}`)
    notify(done)
  }
  return (
    <ActDialog
      title="Resend records"
      act={`Resend ${plural(records.length, 'record')}`}
      command={resendCommand({ topic, to, keepsPartition, records })}
      onAct={resend}
    >
      <p class="muted">
        Keys, values and headers are copied byte for byte. The copies get the current time as their timestamp. The
        original records are kept.
      </p>
      {hasRedrive && (
        <Callout tone="warn">
          A dead letter stays pending if you copy it. To send its message again, use Redrive.
        </Callout>
      )}
      <TopicField value={to} onChange={setTo} />
      <Checkbox
        label="Keep the original partition instead of partitioning by key"
        value={keepsPartition}
        onChange={setKeepsPartition}
      />
      {keepsPartition && <PartitionWarning from={topic} to={to} />}
    </ActDialog>
  )
}
