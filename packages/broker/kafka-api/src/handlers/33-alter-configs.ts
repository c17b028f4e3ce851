import { AlterConfigsApi } from '@gregor/protocol/messages/alter-configs'
import { logConfigWarnings } from '../configs/config-warnings.ts'
import { refuseForeignDirs } from '../configs/foreign-dirs.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'nodeId' | 'logger' | 'logDirs'>

/**
 * AlterConfigs: v0-2
 *
 * Behavior:
 * - The active controller replaces all configs of a resource. Old clients send this request; newer ones send
 *   IncrementalAlterConfigs.
 *
 * Version notes:
 * - v2: flexible
 */
export const alterConfigsHandler = serve(AlterConfigsApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const refused = refuseForeignDirs(ports, request.resources)
    const resources = request.resources.filter((resource) => !refused.has(resource))
    if (refused.size > 0 && resources.length === 0) return { responses: [...refused.values()] }
    const { responses } = await forwardRequest(ports, AlterConfigsApi, { ...request, resources }, context)
    if (!request.validateOnly) logConfigWarnings(ports.logger, responses, ({ resourceName }) => resourceName)
    const results = responses.values()
    return { responses: request.resources.map((resource) => refused.get(resource) ?? results.next().value!) }
  },
  failed: (failure, { resources }) => ({
    responses: resources.map(({ resourceType, resourceName }) => ({ ...failure, resourceType, resourceName }))
  }),
  errorCodes: ({ responses }) => responses.map(({ errorCode }) => errorCode)
}))
