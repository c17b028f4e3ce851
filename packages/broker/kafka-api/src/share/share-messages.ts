import { type BrokerId, groupBy, NO_BROKER, PartitionIndex, TopicId } from '@gregor/base'
import { secretTopicText } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ShareAcknowledgeRequest } from '@gregor/protocol/messages/share-acknowledge'
import type { ShareFetchRequest } from '@gregor/protocol/messages/share-fetch'
import type { LeaderHint } from '@gregor/replication'
import type { AcknowledgeRequest, PartitionResponse } from '@gregor/share'
import { isWithheld } from '../access/secret-topics.ts'
import { hintedEndpoints, type NodeEndpoint } from '../metadata/endpoints.ts'
import type { MetadataSource } from '../ports.ts'
import type { RequestContext } from '../requests/request-context.ts'

export interface ShareMessagePorts {
  readonly nodeId: BrokerId
  readonly metadata: MetadataSource
}

const NO_LEADER = { leaderId: -1, leaderEpoch: -1 }

/** Reads the fields that ShareFetch and ShareAcknowledge have in common. */
export function readShareRequest(
  { metadata }: ShareMessagePorts,
  request: ShareAcknowledgeRequest | ShareFetchRequest,
  { connection, clientId, onGone, mayUseTopic }: RequestContext
): AcknowledgeRequest {
  return {
    groupId: request.groupId ?? '',
    holder: { memberId: request.memberId ?? '', clientId, host: connection.remoteAddress },
    onGone,
    epoch: request.shareSessionEpoch,
    isRenewAck: request.isRenewAck,
    partitions: request.topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partitionIndex, acknowledgementBatches }) => ({
        topicId: TopicId(topicId),
        partition: PartitionIndex(partitionIndex),
        acknowledgementBatches
      }))
    ),
    refusalOf: ({ topicId }) => {
      const name = metadata.image.topics.get(topicId)?.name
      if (isWithheld(metadata.image, name, connection))
        return { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: secretTopicText }
      if (mayUseTopic === undefined) return undefined
      // Reject an unknown topic now, because it could otherwise appear while the fetch is waiting and skip
      // authorization.
      if (name === undefined)
        return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, errorMessage: `No topic has the id ${topicId}` }
      if (mayUseTopic(name)) return undefined
      return {
        errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
        errorMessage: `${connection.principal} needs Read permission on the topic with the id ${topicId}`
      }
    }
  }
}

/** Groups the results by topic. A client that contacted the wrong broker gets a leader hint (KIP-951). */
export function shareResponses<Data>(
  { nodeId, metadata: { image } }: ShareMessagePorts,
  { answers, listener }: { readonly answers: readonly PartitionResponse[]; readonly listener: string },
  dataOf: (
    response: PartitionResponse,
    currentLeader: { readonly leaderId: number; readonly leaderEpoch: number }
  ) => Data
): { responses: { topicId: string; partitions: Data[] }[]; nodeEndpoints: NodeEndpoint[] } {
  const hints: LeaderHint[] = []
  const leaderOf = (response: PartitionResponse) => {
    const { topicId, partition, leaderEpoch, fetchRefusal, acknowledgeRefusal, acquired = [] } = response
    const isMisdirected = [fetchRefusal, acknowledgeRefusal].some(
      (refusal) => refusal?.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
    )
    // The leader may have changed since the acknowledgements were refused. Records come with the one that locked them.
    if (!isMisdirected || acquired.length > 0)
      return leaderEpoch === undefined ? NO_LEADER : { leaderId: nodeId, leaderEpoch }
    const known = image.partition(topicId, partition)
    if (known === undefined || known.leader === NO_BROKER || known.leader === nodeId) return NO_LEADER
    const hint = { leaderId: known.leader, leaderEpoch: known.leaderEpoch }
    hints.push(hint)
    return hint
  }
  const responses = [...groupBy(answers, ({ topicId }) => topicId)].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map((response) => dataOf(response, leaderOf(response)))
  }))
  return { responses, nodeEndpoints: hintedEndpoints(image, hints, listener) }
}
