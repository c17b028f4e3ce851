import { StreamsGroupTopologyDescriptionUpdateApi } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * StreamsGroupTopologyDescriptionUpdate: v0
 *
 * Behavior:
 * - A member of a streams group sends its topology description when a heartbeat response requests it (KIP-1331).
 * - The coordinator keeps up to 1 MiB per group in memory, and needs no plug-in to do so. After a failover, the new
 *   coordinator requests the description again.
 */
export const topologyDescriptionHandler = serve(
  StreamsGroupTopologyDescriptionUpdateApi,
  ({ groups }: PortsOf<'groups'>) => ({
    handle: (request) => groups.streamsGroups.updateDescription(request),
    failed: (failure) => failure
  })
)
