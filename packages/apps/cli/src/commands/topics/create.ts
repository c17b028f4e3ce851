import type { InputOf, Report, Session } from '@gregor/admin'
import { createTopic } from '@gregor/admin/topics'
import { count } from '@gregor/base/format'

export async function create(session: Session, input: InputOf<typeof createTopic>): Promise<Report> {
  const json = await createTopic.run(session, input)
  const { name, partitions, replicationFactor } = json.topic
  const size = `${count(partitions, 'partition')}, ${count(replicationFactor, 'replica')}`
  return { json, text: `${json.created ? 'created' : 'could be created'}: ${name}, ${size}` }
}
