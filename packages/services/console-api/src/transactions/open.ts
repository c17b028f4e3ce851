import { type OpenTransaction, orphanOf, surveyTransactions } from '@gregor/admin/transactions'
import { type HttpRequest, permissions } from '@gregor/http'
import { asBroker } from '@gregor/runtime'
import { allPartitions } from '../topics/topic-of.ts'

/** Returns the open transactions that are visible to the caller, oldest first. `missing` explains any gaps. */
export async function openTransactions({ node, caller }: Pick<HttpRequest, 'node' | 'caller'>) {
  // Most clusters never use transactions, and the overview page calls this function often.
  if (node.metadata.image.topicByName('__transaction_state') === undefined) return { transactions: [], missing: [] }
  const { transactions, orphans, missing } = await asBroker(node, (session) =>
    surveyTransactions(session, () =>
      allPartitions(node).filter(({ topic }) => caller.may(permissions.topic.describe, topic))
    )
  )
  const visible: OpenTransaction[] = [
    ...transactions.filter(({ id }) => caller.may(permissions.transactionalId.describe, id!)),
    ...orphans
      .filter(({ topic }) => caller.may(permissions.topic.read, topic))
      .map((write) => orphanOf(write, node.clock.wallMs()))
  ]
  return { transactions: visible.sort((a, b) => a.startMs - b.startMs), missing }
}
