import type { TopicPartition } from '@gregor/client'
import { type HttpNode, type HttpRequest, rights } from '@gregor/http'
import type { OpenTransaction } from './answers.ts'
import { orphanOf } from './match.ts'
import { surveyTransactions } from './survey.ts'

/** The open transactions that the caller could see on the Kafka port, oldest first, and why some may be missing. */
export async function openTransactions({
  node,
  caller
}: Pick<HttpRequest, 'node' | 'caller'>): Promise<{ transactions: OpenTransaction[]; missing: string[] }> {
  const { transactions, orphans, missing } = await surveyTransactions(node, () =>
    allPartitions(node).filter(({ topic }) => caller.may(rights.topic.describe, topic))
  )
  const visible = [
    ...transactions.filter(({ id }) => caller.may(rights.transactionalId.describe, id!)),
    ...orphans
      .filter(({ topic }) => caller.may(rights.topic.read, topic))
      .map((write) => orphanOf(write, node.clock.wallMs()))
  ]
  return { transactions: visible.sort((a, b) => a.startMs - b.startMs), missing }
}

function allPartitions({ metadata }: HttpNode): TopicPartition[] {
  return [...metadata.image.topics.values()].flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition }))
  )
}
