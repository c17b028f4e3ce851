import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  CreateTopicsApi,
  type CreateTopicsRequest,
  type CreateTopicsResponseInput
} from '@gregor/protocol/messages/create-topics'
import { topicServes } from '../metadata/await-image.ts'
import { createLinkedTopics, hasForwardingLink } from '../metadata/linked-topics.ts'
import { logConfigWarnings } from '../configs/config-warnings.ts'
import { forwardChange, type ForwardChangePorts } from '../requests/forward-change.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = ForwardChangePorts & PortsOf<'logger' | 'linkedTopics'>

/**
 * CreateTopics: v2-7
 *
 * Behavior:
 * - The request is forwarded to the active controller. This broker then waits, up to the request's timeout, until its
 *   own metadata has the topics. Other brokers may still return retriable errors for them.
 * - A topic that matches a link that forwards writes is created at the link's source, and this broker waits for its
 *   mirror. Such a topic cannot have a replica assignment.
 *
 * Version notes:
 * - v4: -1 for the default partitions and replicas (KIP-464); v5: resulting configs (KIP-525); v7: topic ids
 */
export const createTopicsHandler = serve(CreateTopicsApi, (ports: Ports) => ({
  handle: async (request, context) => {
    if (!hasForwardingLink(ports)) return createTopics(ports, request, context)
    const linked = await createLinkedTopics(ports, request)
    const own = request.topics.filter(({ name }) => !linked.has(name))
    const response = own.length === 0 ? undefined : await createTopics(ports, { ...request, topics: own }, context)
    return { ...response, topics: [...(response?.topics ?? []), ...linked.values()] }
  },
  failed: failAll,
  errorCodes: ({ topics }) => topics.map(({ errorCode }) => errorCode)
}))

function failAll(failure: Failure, { topics }: CreateTopicsRequest): CreateTopicsResponseInput {
  return { topics: topics.map(({ name }) => ({ name, topicId: ZERO_TOPIC_ID, ...failure, configs: [] })) }
}

async function createTopics(
  ports: Ports,
  request: CreateTopicsRequest,
  context: RequestContext
): Promise<CreateTopicsResponseInput> {
  const response = await forwardChange(ports, CreateTopicsApi, request, context, {
    isVisible: ({ topics }, image) =>
      topics.every(({ name, errorCode }) => errorCode !== ErrorCode.NONE || topicServes(image, name))
  })
  if (!request.validateOnly) logConfigWarnings(ports.logger, response.topics, ({ name }) => name)
  return response
}
