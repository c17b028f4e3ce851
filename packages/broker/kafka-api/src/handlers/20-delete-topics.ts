import { TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  DeleteTopicsApi,
  type DeleteTopicsRequest,
  type DeleteTopicsResponse,
  type DeleteTopicsResponseInput
} from '@gregor/protocol/messages/delete-topics'
import { splitItems } from '../access/access.ts'
import { forwardChange, type ForwardChangePorts } from '../requests/forward-change.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Answer, Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = ForwardChangePorts & PortsOf<'topicGuards' | 'settings'>

/**
 * DeleteTopics: v1-6
 *
 * Behavior:
 * - The request is forwarded to the active controller. This broker then waits, up to the request's timeout, until the
 *   topics are gone from its own metadata.
 * - If the controller changes during the request, the request is retried on the new controller. If a topic no longer
 *   exists by then, this request is assumed to have deleted it.
 * - With delete.topic.enable=false, returns TOPIC_DELETION_DISABLED.
 * - Only super users can delete a topic that has gregor.protected set.
 *
 * Version notes:
 * - v3: TOPIC_DELETION_DISABLED has its own code; earlier versions get INVALID_REQUEST
 * - v5: error messages; v6: topics by id (KIP-516)
 */
export const deleteTopicsHandler = serve(DeleteTopicsApi, (ports: Ports) => ({
  handle: (request, context) =>
    ports.settings()['delete.topic.enable']
      ? deleteUnprotected(ports, request, context)
      : failAll(disabled(context.apiVersion), request),
  failed: failAll,
  errorCodes: ({ responses }) => responses.map(({ errorCode }) => errorCode)
}))

function deleteUnprotected(
  ports: Ports,
  request: DeleteTopicsRequest,
  context: RequestContext
): Answer<DeleteTopicsResponseInput> {
  const { image } = ports.metadata
  const call = {
    request,
    proceed: (allowed: DeleteTopicsRequest): Promise<DeleteTopicsResponseInput> =>
      deleteTopics(ports, allowed, context),
    refuse: (failure: Failure, refused = request) => failAll(failure, refused)
  }
  return splitItems(
    call,
    { items: request.topics.length > 0 ? 'topics' : 'topicNames', answers: 'responses' },
    (item) => {
      const { name, topicId } = typeof item === 'string' ? { name: item, topicId: ZERO_TOPIC_ID } : item
      const topic = name === null ? image.topics.get(TopicId(topicId)) : image.topicByName(name)
      return ports.topicGuards.refusal(topic, context)
    }
  )
}

function deleteTopics(
  ports: Ports,
  request: DeleteTopicsRequest,
  context: RequestContext
): Promise<DeleteTopicsResponse> {
  const { image } = ports.metadata
  const there = new Map<string, { readonly name: string; readonly topicId: TopicId }>()
  const byName = request.topicNames.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
  for (const { topicId, name } of [...request.topics, ...byName]) {
    const topic = name === null ? image.topics.get(TopicId(topicId)) : image.topicByName(name)
    if (topic !== undefined) there.set(name ?? topicId, { name: topic.name, topicId: topic.id })
  }
  return forwardChange(ports, DeleteTopicsApi, request, context, {
    afterEarlierAttempt: ({ responses, ...rest }) => ({
      ...rest,
      responses: responses.map((result) => {
        const topic = there.get(result.name ?? result.topicId)
        const isGone = topic !== undefined && GONE_CODES.has(result.errorCode)
        return isGone ? { ...result, ...topic, errorCode: ErrorCode.NONE, errorMessage: null } : result
      })
    }),
    isVisible: ({ responses }, now) =>
      responses.every(
        ({ name, errorCode }) => errorCode !== ErrorCode.NONE || name === null || now.topicByName(name) === undefined
      )
  })
}

const GONE_CODES: ReadonlySet<number> = new Set([ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID])

function disabled(version: number): Failure {
  return {
    errorCode: version >= 3 ? ErrorCode.TOPIC_DELETION_DISABLED : ErrorCode.INVALID_REQUEST,
    errorMessage: 'Topics cannot be deleted: delete.topic.enable is false'
  }
}

/** Topics are listed in `topicNames` up to v5, and in `topics` from v6 on. */
function failAll(failure: Failure, { topics, topicNames }: DeleteTopicsRequest): DeleteTopicsResponseInput {
  const named = topicNames.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
  return { responses: [...topics, ...named].map(({ name, topicId }) => ({ name, topicId, ...failure })) }
}
