import type { Session } from '@gregor/admin'
import { InvalidInputError, type TopicPartition } from '@gregor/client'
import { whyPartition } from './why-partition.ts'
import { whyQueue, whyRecord } from './why-queue.ts'
import type { Report } from '../../report.ts'

export interface WhyOptions {
  readonly group?: string
}

export async function explain(session: Session, name: string | undefined, { group }: WhyOptions): Promise<Report> {
  if (name === undefined) {
    if (group !== undefined) return whyQueue(session, { group })
    throw new InvalidInputError(
      'specify a partition (orders-0), a queue record (mail-0@17), or a share group with --group'
    )
  }
  const [, partitionName = name, offset] = /^(.+)@(\d{1,15})$/.exec(name) ?? []
  const partition = parseName(partitionName)
  if (offset !== undefined)
    return whyRecord(session, { group: group ?? partition.topic, ...partition, offset: Number(offset) })
  return group === undefined ? whyPartition(session, partition) : whyQueue(session, { group, ...partition })
}

/** The partition follows the last dash, because topic names may contain dashes. */
function parseName(name: string): TopicPartition {
  const match = /^(.+)-(\d{1,9})$/.exec(name)
  if (match === null) throw new InvalidInputError(`${name}: expected topic and partition, as in orders-0`)
  return { topic: match[1]!, partition: Number(match[2]) }
}
