import type { BrokerId } from '@gregor/base'
import { features, finalizedLevel, type MetadataImage } from '@gregor/metadata'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import {
  ApiVersionsApi,
  type ApiVersionsRequest,
  type ApiVersionsResponseInput
} from '@gregor/protocol/messages/api-versions'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'nodeId' | 'metadata' | 'advertisedApis' | 'software' | 'telemetry'>

/**
 * ApiVersions: v0-5
 *
 * Behavior:
 * - Lists the APIs in the registry.
 * - Lists the client telemetry APIs only while there is a subscription (KIP-714). A client that sees these APIs
 *   requests its subscription, and librdkafka logs a line for each such request.
 * - For versions above 5, the dispatcher responds with error 35 in a v0 body that lists only this API's version range
 *   (KIP-511).
 * - The response header is v0 in all versions.
 *
 * Version notes:
 * - v3: client software name and version (their format is validated); features (KIP-584)
 * - v4: the lowest level of a supported feature may be 0 (KIP-1022); such features are hidden from v3 clients
 * - v5: the client names the cluster and node that it expects to reach; a mismatch gets REBOOTSTRAP_REQUIRED (KIP-1242)
 */
export const apiVersionsHandler = serve(ApiVersionsApi, (ports: Ports) => ({
  handle: (request, { apiVersion, connection }) => {
    const { image } = ports.metadata
    const errorCode = checkClient(request, { version: apiVersion, nodeId: ports.nodeId, clusterId: image.clusterId })
    if (errorCode !== ErrorCode.NONE) return { errorCode, apiKeys: [] }
    const { clientSoftwareName: name, clientSoftwareVersion: version } = request
    if (name !== '') ports.software.set(connection, { name, version })
    const apiKeys = ports.advertisedApis.filter(({ apiKey }) => ports.telemetry.wanted || !telemetryApis.has(apiKey))
    return { errorCode, apiKeys, ...featureFields(apiVersion, image) }
  },
  failed: ({ errorCode }) => ({ errorCode, apiKeys: [] })
}))

const telemetryApis: ReadonlySet<number> = new Set([ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry])

/** Client software names and versions consist of letters, digits, dots and dashes (KIP-511). */
const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

function checkClient(
  request: ApiVersionsRequest,
  server: { readonly version: number; readonly nodeId: BrokerId; readonly clusterId: string | undefined }
): number {
  if (server.version < 3) return ErrorCode.NONE
  if (!SOFTWARE.test(request.clientSoftwareName) || !SOFTWARE.test(request.clientSoftwareVersion)) {
    return ErrorCode.INVALID_REQUEST
  }
  const otherCluster =
    request.clusterId !== null && server.clusterId !== undefined && request.clusterId !== server.clusterId
  const otherNode = request.nodeId !== -1 && request.nodeId !== server.nodeId
  return otherCluster || otherNode ? ErrorCode.REBOOTSTRAP_REQUIRED : ErrorCode.NONE
}

function featureFields(version: number, image: MetadataImage): Partial<ApiVersionsResponseInput> {
  const visible = features.filter(({ minLevel }) => version >= 4 || minLevel > 0)
  const levels = features.map((feature) => ({ name: feature.name, level: finalizedLevel(image, feature) }))
  return {
    supportedFeatures: visible.map(({ name, minLevel, maxLevel }) => ({
      name,
      minVersion: minLevel,
      maxVersion: maxLevel
    })),
    finalizedFeaturesEpoch: image.appliedIndex,
    // Level 0 means that a feature is off.
    finalizedFeatures: levels
      .filter(({ level }) => level > 0)
      .map(({ name, level }) => ({ name, minVersionLevel: level, maxVersionLevel: level }))
  }
}
