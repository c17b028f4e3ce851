import type { RecordRange, TopicSummary } from '@gregor/console-api/responses'
import { signal } from '@preact/signals'
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import {
  Command,
  Empty,
  gregor,
  Loaded,
  path,
  query,
  setQuery,
  Text,
  timeExamples,
  useResource
} from '../../ui/index.ts'
import { Controls } from './controls.tsx'
import { Found } from './found.tsx'
import { Live } from './live.tsx'
import { Notes } from './record-table.tsx'
import { currentView, needsPlace, questionOf, type View, viewChanges } from './view.ts'

interface Props {
  readonly topic: TopicSummary
  readonly view: View
}

const prompts: Readonly<Record<string, string>> = {
  time: timeExamples,
  offset: 'Type an offset. Each partition has its own offsets.',
  key: 'Type a key.'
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

/**
 * Polls until the offset range contains records, and then stores the range in the URL. The range of a view that starts
 * at the newest record stays out of the URL, so that a reload includes the records that were written since.
 */
function Ranged({ topic, view }: Props) {
  const question = questionOf(topic.name, view)
  const newest = useMemo(() => signal<string | undefined>(undefined), [JSON.stringify(question), viewChanges.value])
  const range = query.value.get('range') ?? newest.value
  const jump = useResource<RecordRange>(range === undefined ? path`topics/${topic.name}/records/range` : undefined, {
    body: question
  })
  const [notes, setNotes] = useState<readonly string[]>([])
  useLayoutEffect(() => {
    if (jump.data === undefined) return
    setNotes(jump.data.notes)
    if (jump.data.range === '') return
    if (question.order === 'newest') newest.value = jump.data.range
    else setQuery({ range: jump.data.range })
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
  if (view.from === 'time' || view.from === 'offset')
    return <Empty title={`No records at or after this ${view.from}`} />
  if (view.partition !== '') return <Empty title={`Partition ${view.partition} has no records`} />
  if (topic.mirror !== null) return <Empty title="No records yet">Records appear here when the link copies them.</Empty>
  return (
    <Empty title="No records yet">
      <p>To write a record, use the button above or a shell. New records appear here automatically.</p>
      <Command line={`echo hello | ${gregor('produce', topic.name)}`} />
    </Empty>
  )
}
