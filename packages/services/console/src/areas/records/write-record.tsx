import type { RecordDraft, RecordPlace } from '@gregor/console-api/responses'
import { useState } from 'preact/hooks'
import { ActDialog, api, apiUrl, notify, path, TextField, timeProblem, typedTime, zoneText } from '../../ui/index.ts'
import { writeCommand } from './commands.ts'
import { DatumFields, emptyDatum, HeaderFields } from './draft-fields.tsx'
import { PartitionWarning, TopicField } from './topic-field.tsx'
import { changeView, currentView } from './view.ts'

const blank: RecordDraft = { key: { ...emptyDatum, isNull: true }, value: emptyDatum, headers: [] }

export function WriteRecord({ topic, draft = blank }: { readonly topic: string; readonly draft?: RecordDraft }) {
  const [key, setKey] = useState(draft.key)
  const [value, setValue] = useState(draft.value)
  const [headers, setHeaders] = useState(draft.headers)
  const [to, setTo] = useState(topic)
  const [typedPartition, setPartition] = useState<string>()
  // A copied record stays in the same partition unless its key is changed, because the new key may map to a different
  // partition.
  const hasSameKey = key.text === draft.key.text && key.isNull === draft.key.isNull
  const partition = typedPartition ?? (hasSameKey ? String(draft.partition ?? '') : '')
  const [time, setTime] = useState('')
  const timestamp = typedTime(time)
  const isTimeWrong = time !== '' && timestamp === undefined
  const record = { key, value, headers, partition: partition || undefined, timestamp }
  const address = path`topics/${to}/records`
  async function write(): Promise<void> {
    const place = await api.post<RecordPlace>(address, record)
    notify(`Wrote offset ${place.offset} of ${to}-${place.partition}.`)
    if (to === topic && currentView().from === 'newest') changeView()
  }
  return (
    <ActDialog
      wide
      title="Write a record"
      act={`Write to ${to}`}
      disabled={isTimeWrong}
      command={writeCommand(to, record, new URL(apiUrl(address), location.href).href)}
      onAct={write}
    >
      <DatumFields name="Key" rows={1} usualSubject={`${to}-key`} draft={key} onChange={setKey} />
      <DatumFields name="Value" rows={6} usualSubject={`${to}-value`} draft={value} onChange={setValue} />
      <HeaderFields value={headers} onChange={setHeaders} />
      <div class="columns">
        <TopicField value={to} onChange={setTo} />
        <TextField
          numeric
          label="To partition"
          placeholder={key.isNull ? 'Any' : 'Chosen by key'}
          value={partition}
          onChange={setPartition}
        />
        <TextField
          label={`Timestamp (${zoneText()})`}
          placeholder="Now"
          error={isTimeWrong ? timeProblem : undefined}
          value={time}
          onChange={setTime}
        />
      </div>
      {typedPartition === undefined && partition !== '' && <PartitionWarning from={topic} to={to} />}
    </ActDialog>
  )
}
