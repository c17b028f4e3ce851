import { ErrorCode } from '@gregor/protocol'
import {
  CreatePartitionsApi,
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
  type CreatePartitionsResponseInput
} from '@gregor/protocol/messages/create-partitions'
import { splitItems } from '../access/access.ts'
import { awaitImage, topicServes } from '../metadata/await-image.ts'
import { forwardChange, type ForwardChangePorts } from '../requests/forward-change.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Failure } from '../requests/handler.ts'
import { serve } from '../requests/api-registry.ts'
import type { RequestContext } from '../requests/request-context.ts'

/** How far this broker's metadata may lag behind the controller's. */
const EARLIER_WORK_MS = 1000

type Ports = ForwardChangePorts & PortsOf<'topicGuards'>

/**
 * CreatePartitions: v0-3
 *
 * Behavior:
 * - The request is forwarded to the active controller. This broker then waits, up to the request's timeout, until its
 *   own metadata has the new partitions.
 * - Only super users can add partitions to a topic that has gregor.protected set.
 *
 * Version notes:
 * - v2: flexible; v3: same as v2 (THROTTLING_QUOTA_EXCEEDED, KIP-599)
 */
export const createPartitionsHandler = serve(CreatePartitionsApi, (ports: Ports) => ({
  handle: (request, context) => {
    const call = {
      request,
      proceed: (allowed: CreatePartitionsRequest): Promise<CreatePartitionsResponseInput> =>
        createPartitions(ports, allowed, context),
      refuse: (failure: Failure, refused = request) => failAll(failure, refused)
    }
    return splitItems(call, { items: 'topics', answers: 'results' }, ({ name }) =>
      ports.topicGuards.refusal(ports.metadata.image.topicByName(name), context)
    )
  },
  failed: failAll,
  errorCodes: ({ results }) => results.map(({ errorCode }) => errorCode)
}))

function failAll(failure: Failure, { topics }: CreatePartitionsRequest): CreatePartitionsResponseInput {
  return { results: topics.map(({ name }) => ({ name, ...failure })) }
}

function createPartitions(
  ports: Ports,
  request: CreatePartitionsRequest,
  context: RequestContext
): Promise<CreatePartitionsResponse> {
  const { image } = ports.metadata
  const smaller = request.topics.filter(
    ({ name, count }) => (image.topicByName(name)?.partitions.length ?? count) < count
  )
  const counts = new Map(request.topics.map(({ name, count }) => [name, count]))
  return forwardChange(ports, CreatePartitionsApi, request, context, {
    afterEarlierAttempt: (response) => afterEarlierAttempt(ports, smaller, response),
    isVisible: ({ results }, now) =>
      results.every(({ name, errorCode }) => errorCode !== ErrorCode.NONE || topicServes(now, name, counts.get(name)))
  })
}

/** Handles a retry after a controller change. The earlier attempt may already have added the partitions. */
async function afterEarlierAttempt(
  ports: Ports,
  smaller: CreatePartitionsRequest['topics'],
  response: CreatePartitionsResponse
): Promise<CreatePartitionsResponse> {
  const refused = new Set(
    response.results.filter(({ errorCode }) => errorCode === ErrorCode.INVALID_PARTITIONS).map(({ name }) => name)
  )
  const doubtful = smaller.filter(({ name }) => refused.has(name))
  const hasGrown = ({ name, count }: { readonly name: string; readonly count: number }): boolean =>
    ports.metadata.image.topicByName(name)?.partitions.length === count
  await awaitImage(ports, () => doubtful.every(hasGrown), EARLIER_WORK_MS)
  const grown = new Set(doubtful.filter(hasGrown).map(({ name }) => name))
  const results = response.results.map((result) =>
    grown.has(result.name) ? { ...result, errorCode: ErrorCode.NONE, errorMessage: null } : result
  )
  return { ...response, results }
}
