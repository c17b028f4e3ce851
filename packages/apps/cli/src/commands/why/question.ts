import { adminIn, type Report, type Session } from '@gregor/admin'
import { explainPartition, parseName } from '@gregor/admin/why'
import { InvalidInputError, KafkaError } from '@gregor/client'
import { explainQueue } from './why-queue.ts'
import { explainRecord } from './why-record.ts'

export interface WhyOptions {
  readonly group?: string
  readonly admin?: string
}

/** `gregor why`: about a partition, a share group, or a record in one. */
export async function explain(session: Session, name: string | undefined, options: WhyOptions): Promise<Report> {
  const { group } = options
  const admin = adminIn(options)
  if (name === undefined) {
    if (group !== undefined) return explainQueue(session, { group }, admin)
    throw new InvalidInputError(
      'name a partition (orders-0), a record of a queue (jobs-0@17), or a share group with --group'
    )
  }
  const [, partitionName = name, offset] = /^(.+)@(\d{1,15})$/.exec(name) ?? []
  if (group === undefined && offset === undefined) return explainPartition(session, name, admin)
  const { topic, partition } = parseName(partitionName)
  const { length } = (await session.cluster.topic(topic)).partitions
  if (partition >= length)
    throw new KafkaError(`topic ${topic} has no partition ${partition}; it has ${length}, from 0`)
  const question = { group: group ?? topic, topic, partition }
  if (offset === undefined) return explainQueue(session, question, admin)
  return explainRecord(session, { ...question, offset: Number(offset) }, admin)
}
