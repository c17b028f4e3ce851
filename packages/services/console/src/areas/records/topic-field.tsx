import type { TopicList } from '@gregor/console-api/responses'
import { TextField, useResource } from '../../ui/index.ts'

const SUGGESTIONS_MAX = 20

export function TopicField(field: { readonly value: string; readonly onChange: (topic: string) => void }) {
  const topics = useResource<TopicList>('topics', { everyMs: 0 }).data?.topics ?? []
  const fitting = topics.filter(({ name, isInternal }) => !isInternal && name.includes(field.value))
  return (
    <TextField
      required
      label="To topic"
      suggestions={fitting.slice(0, SUGGESTIONS_MAX).map(({ name }) => name)}
      {...field}
    />
  )
}
