import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { topicServes } from '../metadata/await-image.ts'
import { logConfigWarnings } from '../configs/config-warnings.ts'
import { forwardChange, type ForwardChangePorts } from '../requests/forward-change.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardChangePorts & PortsOf<'logger'>

/**
 * CreateTopics: v2-7
 *
 * Behavior:
 * - The request is forwarded to the active controller. This broker then waits, up to the request's timeout, until its
 *   own metadata has the topics. Other brokers may still return retriable errors for them.
 *
 * Version notes:
 * - v4: -1 for the default partitions and replicas (KIP-464); v5: resulting configs (KIP-525); v7: topic ids
 */
export const createTopicsHandler = serve(CreateTopicsApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const response = await forwardChange(ports, CreateTopicsApi, request, context, {
      isVisible: ({ topics }, image) =>
        topics.every(({ name, errorCode }) => errorCode !== ErrorCode.NONE || topicServes(image, name))
    })
    if (!request.validateOnly) logConfigWarnings(ports.logger, response.topics, ({ name }) => name)
    return response
  },
  failed: (failure, request) => ({
    topics: request.topics.map(({ name }) => ({ name, topicId: ZERO_TOPIC_ID, ...failure, configs: [] }))
  }),
  errorCodes: ({ topics }) => topics.map(({ errorCode }) => errorCode)
}))
