import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { awaitImage, topicServes } from '../metadata/await-image.ts'
import { logConfigWarnings } from '../configs/config-warnings.ts'
import { forwardRequest, forwardTimeoutMs, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'logger' | 'clock' | 'scheduler' | 'metadata'>

/**
 * CreateTopics: v2-7
 *
 * Behavior:
 * - The request is forwarded to the active controller. This broker then waits, up to the request's timeout, until its
 *   own metadata shows live leaders for the topics. Other brokers may still return retriable errors for them.
 *
 * Version notes:
 * - v4: -1 for the default partitions and replicas (KIP-464); v5: resulting configs (KIP-525); v7: topic ids
 */
export const createTopicsHandler = serve(CreateTopicsApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const deadlineMs = ports.clock.monotonicMs() + forwardTimeoutMs(request.timeoutMs, ports.timeoutMsMax)
    const response = await forwardRequest(ports, CreateTopicsApi, request, context)
    if (request.validateOnly) return response
    logConfigWarnings(ports.logger, response.topics, ({ name }) => name)
    const created = response.topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    const leftMs = deadlineMs - ports.clock.monotonicMs()
    await awaitImage(ports, (image) => created.every(({ name }) => topicServes(image, name)), leftMs)
    return response
  },
  failed: (failure, request) => ({
    topics: request.topics.map(({ name }) => ({ name, topicId: ZERO_TOPIC_ID, ...failure, configs: [] }))
  }),
  errorCodes: ({ topics }) => topics.map(({ errorCode }) => errorCode)
}))
