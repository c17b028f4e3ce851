import type { RecordRange, TopicSummary } from '@gregor/console-api/responses'
import { useLayoutEffect, useState } from 'preact/hooks'
import { Command, Empty, gregor, Loaded, path, query, setQuery, Text, useResource } from '../../ui/index.ts'
import { Controls } from './controls.tsx'
import { Found } from './found.tsx'
import { Live } from './live.tsx'
import { Notes } from './record-table.tsx'
import { timeExamples } from './typed-time.ts'
import { currentView, needsPlace, questionOf, type View } from './view.ts'

interface Props {
  readonly topic: TopicSummary
  readonly view: View
}

const prompts: Readonly<Record<string, string>> = {
  time: timeExamples,
  offset: 'Type an offset. Each partition has its own offsets.',
  key: "Type a key. The key's hash determines the partition, so the other partitions are not read."
}

export function Records({ topic }: Pick<Props, 'topic'>) {
  const view = currentView()
  if (topic.denied.read !== undefined) {
    return (
      <Empty title="You do not have permission to read these records">
        <Text value={`Missing permission: ${topic.denied.read}`} />
      </Empty>
    )
  }
  return (
    <>
      <Controls topic={topic} view={view} />
      <Results topic={topic} view={view} />
    </>
  )
}

function Results({ topic, view }: Props) {
  if (view.from === 'live') return <Live topic={topic} question={questionOf(topic.name, view)} />
  if (needsPlace(view) && view.at === '')
    return <Empty title={`Which ${view.from}?`}>{prompts[view.from]} Then press Enter.</Empty>
  return <Ranged topic={topic} view={view} />
}

/** Polls until the offset range contains records, and then stores the range in the URL. */
function Ranged({ topic, view }: Props) {
  const question = questionOf(topic.name, view)
  const range = query.value.get('range') ?? undefined
  const jump = useResource<RecordRange>(range === undefined ? path`topics/${topic.name}/records/range` : undefined, {
    body: question
  })
  const [notes, setNotes] = useState<readonly string[]>([])
  useLayoutEffect(() => {
    if (jump.data === undefined) return
    setNotes(jump.data.notes)
    if (jump.data.range !== '') setQuery({ range: jump.data.range })
  }, [jump.data])
  const isVoid = jump.error !== undefined || jump.data?.range === ''
  return (
    <>
      <Notes notes={notes} />
      {isVoid ? (
        <Loaded resource={jump}>{() => notes.length === 0 && <NoRecords topic={topic} view={view} />}</Loaded>
      ) : (
        <Found topic={topic} question={question} range={range} hasGaps={notes.length > 0} />
      )}
    </>
  )
}

function NoRecords({ topic, view }: Props) {
  if (view.from === 'key')
    return (
      <Empty title="The partition for this key is empty">
        The producer may use a different hash function. Try all partitions.
      </Empty>
    )
  if (needsPlace(view)) return <Empty title={`No records at or after this ${view.from}`} />
  if (view.partition !== '') return <Empty title={`Partition ${view.partition} has no records`} />
  if (topic.mirror !== null) return <Empty title="No records yet">Records appear here when the link copies them.</Empty>
  return (
    <Empty title="No records yet">
      <p>To write a record, use the button above or a shell. New records appear here automatically.</p>
      <Command line={`echo hello | ${gregor('produce', topic.name)}`} />
    </Empty>
  )
}
