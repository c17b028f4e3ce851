import type { Cluster, TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DescribeTransactionsApi } from '@gregor/protocol/messages/describe-transactions'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { openTransaction, orphanOf } from './match.ts'
import { surveyTransactions } from './survey.ts'

export const listTransactions = operation({
  name: 'transactions list',
  summary:
    'Lists the open transactions, oldest first. Transactions without a coordinator are listed only if the caller may describe all transactional ids.',
  route: 'GET /transactions',
  permission: { transactionalId: 'Describe', topic: ['Describe', 'Read'] },
  input: s.object({}),
  result: s.object({
    transactions: s.array(openTransaction),
    missing: s.array(s.string(), 'The reasons why some transactions may be missing.')
  }),
  async run(session) {
    const { cluster, clock } = session
    const { transactions, orphans, missing } = await surveyTransactions(session, () => allPartitions(cluster))
    const confirmed = orphans.length > 0 && (await mayDescribeAll(cluster)) ? orphans : []
    const all = [...transactions, ...confirmed.map((write) => orphanOf(write, clock.wallMs()))]
    return { transactions: all.sort((a, b) => a.startMs - b.startMs), missing }
  }
})

async function allPartitions(cluster: Cluster): Promise<TopicPartition[]> {
  const { topics } = await cluster.metadata(null)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex }) => ({ topic: name ?? '', partition: partitionIndex }))
  )
}

/** The id `*` matches only a wildcard ACL. */
async function mayDescribeAll(cluster: Cluster): Promise<boolean> {
  const { transactionStates } = await cluster.request(DescribeTransactionsApi, { transactionalIds: ['*'] })
  return transactionStates[0]?.errorCode !== ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
}
