import type { TopicList } from '@gregor/console-api/responses'
import { Message, plural, TextField, useResource } from '../../ui/index.ts'
import { whyNoWrites } from '../topics/mirror.tsx'

const SUGGESTIONS_MAX = 20

const useTopics = (): TopicList['topics'] => useResource<TopicList>('topics', { everyMs: 0 }).data?.topics ?? []

export function TopicField(field: { readonly value: string; readonly onChange: (topic: string) => void }) {
  const topics = useTopics()
  const fitting = topics.filter((topic) => !topic.isInternal && !whyNoWrites(topic) && topic.name.includes(field.value))
  const chosen = topics.find(({ name }) => name === field.value)
  const refusal = chosen && whyNoWrites(chosen)
  return (
    <TextField
      required
      label="To topic"
      error={refusal && `${refusal}. Choose another topic.`}
      suggestions={fitting.slice(0, SUGGESTIONS_MAX).map(({ name }) => name)}
      {...field}
    />
  )
}

/**
 * Warns that a copied record keeps its partition number even though the target topic has a different partition count.
 */
export function PartitionWarning({ from, to }: { readonly from: string; readonly to: string }) {
  const topics = useTopics()
  const [source, target] = [from, to].map((topic) => topics.find(({ name }) => name === topic)?.partitions)
  if (source === undefined || target === undefined || source === target) return null
  return (
    <Message
      tone="warn"
      value={`Topic ${to} has ${plural(target, 'partition')}, and this topic has ${source}. A copy may land in a different partition than other records with the same key.`}
    />
  )
}
