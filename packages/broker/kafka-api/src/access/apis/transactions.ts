import { isInternalTopic } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AddOffsetsToTxnApi } from '@gregor/protocol/messages/add-offsets-to-txn'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponseInput
} from '@gregor/protocol/messages/add-partitions-to-txn'
import {
  DescribeTransactionsApi,
  type DescribeTransactionsRequest,
  type DescribeTransactionsResponseInput
} from '@gregor/protocol/messages/describe-transactions'
import type { InitProducerIdRequest, InitProducerIdResponseInput } from '@gregor/protocol/messages/init-producer-id'
import type {
  ListTransactionsRequest,
  ListTransactionsResponseInput
} from '@gregor/protocol/messages/list-transactions'
import {
  TxnOffsetCommitApi,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponseInput
} from '@gregor/protocol/messages/txn-offset-commit'
import { BATCHED_VERSION, isPartition, results } from '../../handlers/24-add-partitions-to-txn.ts'
import { TOPIC_IDS_VERSION } from '../../handlers/28-txn-offset-commit.ts'
import { type Access, allOf, onEach, onOne, proceedOrReject, splitItems, withResponse } from '../access.ts'
import { cluster, group, topic, transactionalId } from '../permissions.ts'
import { topicRefusal } from '../topic-access.ts'

/** An idempotent producer needs no separate permission if it may write to at least one topic (KIP-679). */
export const initProducerIdAccess: Access<InitProducerIdRequest, InitProducerIdResponseInput> = {
  needs: [
    { permissions: [transactionalId.write], when: 'transactional producers' },
    { permissions: [cluster.idempotentWrite, topic.write], when: 'non-transactional producers, on any topic' }
  ],
  guard: (call) => {
    const { client } = call
    const { transactionalId: id } = call.request
    if (id !== null) return proceedOrReject(call, client.check(transactionalId.write, id))
    return proceedOrReject(call, client.hasOnAny(topic.write) ? undefined : client.check(cluster.idempotentWrite))
  }
}

/** Either all partitions are added or none are. In v4 and later, only brokers send this request. */
export const addPartitionsToTxnAccess: Access<AddPartitionsToTxnRequest, AddPartitionsToTxnResponseInput> = {
  needs: [
    { permissions: [transactionalId.write], when: 'up to v3' },
    { permissions: [topic.write], when: 'up to v3' },
    { permissions: [cluster.clusterAction], when: 'from v4 on' }
  ],
  guard: (call) => {
    const { request, context, client, ports, proceed, refuse } = call
    if (context.apiVersion >= BATCHED_VERSION) return proceedOrReject(call, client.check(cluster.clusterAction))
    const { v3AndBelowTransactionalId: id, v3AndBelowTopics: topics } = request
    const refusal = client.check(transactionalId.write, id)
    if (refusal !== undefined) return refuse(refusal)
    const denied = new Set(
      topics.map(({ name }) => name).filter((name) => isInternalTopic(name) || !client.may(topic.write, name))
    )
    if (denied.size === 0) return proceed(request)
    const { image } = ports.metadata
    const codeOf = (name: string, partition: number): number => {
      if (denied.has(name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
      return isPartition(image, name, partition)
        ? ErrorCode.OPERATION_NOT_ATTEMPTED
        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    }
    return { errorCode: ErrorCode.NONE, resultsByTopicV3AndBelow: results(topics, codeOf) }
  }
}

export const addOffsetsToTxnAccess = allOf(
  onOne(AddOffsetsToTxnApi, transactionalId.write, (request) => request.transactionalId),
  onOne(AddOffsetsToTxnApi, group.read, ({ groupId }) => groupId)
)

const committedTopics: Access<TxnOffsetCommitRequest, TxnOffsetCommitResponseInput> = {
  needs: [{ permissions: [topic.read] }],
  guard: (call) => {
    const byId = call.context.apiVersion >= TOPIC_IDS_VERSION
    return splitItems(call, { items: 'topics', answers: 'topics' }, ({ name, topicId: id }) =>
      topicRefusal(call, topic.read, byId ? { id } : { name })
    )
  }
}

export const txnOffsetCommitAccess = allOf(
  onOne(TxnOffsetCommitApi, transactionalId.write, (request) => request.transactionalId),
  onOne(TxnOffsetCommitApi, group.read, ({ groupId }) => groupId),
  committedTopics
)

const eachTransaction = onEach(DescribeTransactionsApi, transactionalId.describe, {
  items: 'transactionalIds',
  answers: 'transactionStates',
  name: (id) => id
})

export const describeTransactionsAccess: Access<DescribeTransactionsRequest, DescribeTransactionsResponseInput> = {
  needs: [
    ...eachTransaction.needs,
    { permissions: [topic.describe], when: 'the topics of a transaction', hides: true }
  ],
  guard: (call) =>
    withResponse(eachTransaction.guard(call), (response) => ({
      ...response,
      transactionStates: response.transactionStates.map((state) => ({
        ...state,
        topics: state.topics.filter((written) => call.client.has(topic.describe, written.topic))
      }))
    }))
}

export const listTransactionsAccess: Access<ListTransactionsRequest, ListTransactionsResponseInput> = {
  needs: [{ permissions: [transactionalId.describe], hides: true }],
  guard: ({ request, client, proceed }) =>
    withResponse(proceed(request), (response) => ({
      ...response,
      transactionStates: response.transactionStates.filter((state) =>
        client.has(transactionalId.describe, state.transactionalId)
      )
    }))
}
