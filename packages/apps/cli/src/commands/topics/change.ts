import type { InputOf, Session } from '@gregor/admin'
import { alterTopic, createTopic, deleteTopics, trimTopic } from '@gregor/admin/topics'
import { count, duration } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { changeWords } from '../configs.ts'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function create(session: Session, input: InputOf<typeof createTopic>): Promise<Report> {
  const json = await createTopic.run(session, input)
  const { name, partitions, replicationFactor } = json.topic
  const size = `${count(partitions, 'partition')}, ${count(replicationFactor, 'replica')}`
  return { json, text: `${json.created ? 'created' : 'could be created'}: ${name}, ${size}` }
}

export async function alter(session: Session, input: InputOf<typeof alterTopic>): Promise<Report> {
  if ((input.partitions ?? input.config ?? input.deleteConfig) === undefined)
    throw new InvalidInputError('nothing to change: use --partitions, --config or --delete-config')
  const { partitionsBefore, ...json } = await alterTopic.run(session, input)
  const { name, partitions } = json.topic
  const grown =
    partitions === partitionsBefore ? [] : [`increased from ${partitionsBefore} to ${partitions} partitions`]
  const done = [...changeWords(json), ...grown].join(', ')
  return { json, text: `${name}: ${done || `already has ${partitions} partitions`}` }
}

export async function trim(session: Session, input: InputOf<typeof trimTopic>): Promise<Report> {
  const json = await trimTopic.run(session, input)
  const rows = json.partitions.map(({ partition, start }) => [partition, start ?? ''])
  return { json, text: table(['partition', 'begins at'], rows) }
}

export async function remove(session: Session, names: readonly string[]): Promise<Report> {
  const json = await deleteTopics(session, names)
  const { topics = [], forMs = 0 } = json.undeletable ?? {}
  const hints = topics.map(
    (name) =>
      `For ${duration(forMs)}, \`gregor topics undelete ${name}\` can restore the records that are in the bucket.`
  )
  return { json, text: [`deleted: ${json.deleted.join(', ')}`, ...hints].join('\n') }
}
