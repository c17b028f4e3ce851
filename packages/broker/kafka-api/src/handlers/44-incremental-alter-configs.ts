import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import {
  IncrementalAlterConfigsApi,
  type AlterConfigsResource,
  type AlterConfigsResourceResponseInput,
  type IncrementalAlterConfigsRequest
} from '@gregor/protocol/messages/incremental-alter-configs'
import { logConfigWarnings } from '../configs/config-warnings.ts'
import { refuseForeignDirs } from '../configs/foreign-dirs.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { alterLoggers, loggerResourceProblem } from '../configs/logger-configs.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'nodeId' | 'loggers' | 'logger' | 'logDirs'>

/**
 * IncrementalAlterConfigs: v0-1
 *
 * Behavior:
 * - The active controller applies the SET, DELETE, APPEND and SUBTRACT operations (KIP-339).
 * - Logger levels (KIP-412) are local to this broker, which sets them itself.
 *
 * Version notes:
 * - v1: flexible
 */
export const incrementalAlterConfigsHandler = serve(IncrementalAlterConfigsApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const refused = refuseForeignDirs(ports, request.resources)
    const isStored = (resource: AlterConfigsResource): boolean => !isLogger(resource) && !refused.has(resource)
    const stored = request.resources.filter(isStored)
    const forwarded = { ...request, resources: stored }
    const isLocalOnly = stored.length === 0 && request.resources.length > 0
    const { responses } = isLocalOnly
      ? { responses: [] }
      : await forwardRequest(ports, IncrementalAlterConfigsApi, forwarded, context)
    if (!request.validateOnly) logConfigWarnings(ports.logger, responses, ({ resourceName }) => resourceName)
    const results = responses.values()
    return {
      responses: request.resources.map((resource) => {
        if (isLogger(resource)) return loggerResponse(ports, resource, request)
        return refused.get(resource) ?? results.next().value!
      })
    }
  },
  failed: (failure, { resources }) => ({
    responses: resources.map(({ resourceType, resourceName }) => ({ ...failure, resourceType, resourceName }))
  }),
  errorCodes: ({ responses }) => responses.map(({ errorCode }) => errorCode)
}))

const isLogger = ({ resourceType }: AlterConfigsResource): boolean => resourceType === ConfigResourceType.brokerLogger

function loggerResponse(
  { nodeId, loggers }: Ports,
  { resourceType, resourceName, configs }: AlterConfigsResource,
  request: IncrementalAlterConfigsRequest
): AlterConfigsResourceResponseInput {
  const failure = loggerResourceProblem(nodeId, resourceName) ?? alterLoggers(loggers, configs, request)
  return { errorCode: ErrorCode.NONE, errorMessage: null, ...failure, resourceType, resourceName }
}
