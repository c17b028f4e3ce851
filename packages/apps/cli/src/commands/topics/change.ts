import type { InputOf, Session } from '@gregor/admin'
import { alterTopic, createTopic, creationText, deleteTopics, trimTopic } from '@gregor/admin/topics'
import { duration } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { changeWords } from '../configs.ts'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

type Options<Row> = Omit<InputOf<Row>, 'topic'>

export async function create(session: Session, topic: string, options: Options<typeof createTopic>): Promise<Report> {
  const json = await createTopic.run(session, { ...options, topic })
  return { json, text: creationText(json) }
}

export async function alter(session: Session, topic: string, options: Options<typeof alterTopic>): Promise<Report> {
  if ((options.partitions ?? options.config ?? options.deleteConfig) === undefined)
    throw new InvalidInputError('nothing to change: use --partitions, --config or --delete-config')
  const { partitionsBefore, ...json } = await alterTopic.run(session, { ...options, topic })
  const { name, partitions } = json.topic
  const grown =
    partitions === partitionsBefore ? [] : [`increased from ${partitionsBefore} to ${partitions} partitions`]
  const done = [...changeWords(json), ...grown].join(', ')
  return { json, text: `${name}: ${done || `already has ${partitions} partitions`}` }
}

export async function trim(session: Session, topic: string, options: Options<typeof trimTopic>): Promise<Report> {
  const json = await trimTopic.run(session, { ...options, topic })
  const rows = json.partitions.map(({ partition, start }) => [partition, start ?? ''])
  return { json, text: table(['partition', 'begins at'], rows) }
}

export async function remove(session: Session, names: readonly string[]): Promise<Report> {
  const json = await deleteTopics(session, names)
  const { topics = [], forMs = 0 } = json.undeletable ?? {}
  const hints = topics.map(
    (name) =>
      `For the next ${duration(forMs)}, \`gregor topics undelete ${name}\` can restore the records that are in the bucket.`
  )
  const readers = json.readers?.map(
    ({ topic, job, kind }) =>
      `The ${kind === 'sql' ? 'continuous query' : kind} ${job} reads ${topic}. Check it with: gregor jobs describe ${job}`
  )
  const unchecked = 'Could not check whether queries or connectors read these topics. See: gregor jobs list'
  const notes = json.readers === null ? [unchecked] : (readers ?? [])
  return { json, text: [`deleted: ${json.deleted.join(', ')}`, ...notes, ...hints].join('\n') }
}
