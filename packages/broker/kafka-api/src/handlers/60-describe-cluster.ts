import { NO_BROKER } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeClusterApi,
  type DescribeClusterBrokerInput,
  type DescribeClusterRequest,
  type DescribeClusterResponseInput
} from '@gregor/protocol/messages/describe-cluster'
import { clusterOperations } from '../metadata/authorized-operations.ts'
import { aliveEndpoints, controllerFor, endpointFor } from '../metadata/endpoints.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = PortsOf<'nodeId' | 'metadata' | 'startingBrokers' | 'answerLink'>

/** Types of endpoints (KIP-919). */
const EndpointType = { broker: 1, controller: 2 } as const

/**
 * DescribeCluster: v0-2
 *
 * Behavior:
 * - Returns the cluster id and the brokers with their endpoints for the client's listener. This broker is reported as
 *   the controller, as in Metadata.
 * - A starting broker delays the response for up to five seconds, until the controller has unfenced it.
 * - Controllers have no endpoints for clients, so a request for controller endpoints gets MISMATCHED_ENDPOINT_TYPE.
 * - A request with `callName` is a call from a link in another cluster. The call checks its own permissions.
 *
 * Version notes:
 * - v1: endpoint type (KIP-919); v2: fenced brokers on request (KIP-1073)
 */
export const describeClusterHandler = serve(DescribeClusterApi, (ports: Ports) => ({
  handle: async (request, context) => {
    await ports.startingBrokers.awaitLeaders(() => [])
    const response = describeCluster(ports, request, context)
    if (request.callName === null || ports.answerLink === undefined) return response
    const { principal, remoteAddress, remotePort, listener } = context.connection
    const client = { principal, remoteAddress, remotePort, listener, clientId: context.clientId }
    const { status, body } = await ports.answerLink(client, request.callName, request.callInput?.toString() ?? '')
    return { ...response, callStatus: status, callReply: body }
  },
  failed: (failure) => ({ ...failure, clusterId: '', controllerId: NO_BROKER, brokers: [] })
}))

function describeCluster(
  { nodeId, metadata: { image } }: Ports,
  request: DescribeClusterRequest,
  { connection: { listener }, apiVersion }: RequestContext
): DescribeClusterResponseInput {
  const clusterId = image.clusterId ?? ''
  if (apiVersion >= 1 && request.endpointType !== EndpointType.broker) return refuseEndpointType(request.endpointType)
  const alive = aliveEndpoints(image, listener)
  const brokers = request.includeFencedBrokers
    ? [...image.brokers.values()].map((broker) => withFence(endpointFor(broker, listener), broker.fenced))
    : alive.map((endpoint) => withFence(endpoint, false))
  return {
    errorCode: ErrorCode.NONE,
    endpointType: EndpointType.broker,
    clusterId,
    controllerId: controllerFor(alive, nodeId),
    brokers: brokers.filter((broker) => broker !== undefined),
    ...(request.includeClusterAuthorizedOperations ? { clusterAuthorizedOperations: clusterOperations } : {})
  }
}

function withFence(
  endpoint: ReturnType<typeof endpointFor>,
  isFenced: boolean
): DescribeClusterBrokerInput | undefined {
  if (endpoint === undefined) return undefined
  const { nodeId, host, port, rack } = endpoint
  return { brokerId: nodeId, host, port, rack, isFenced }
}

function refuseEndpointType(endpointType: number): DescribeClusterResponseInput {
  const known = endpointType === EndpointType.controller
  return {
    errorCode: known ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
    errorMessage: known
      ? 'This is a broker endpoint: use --bootstrap-server; controllers have no Kafka endpoint'
      : `Unknown endpoint type ${endpointType}; the type for brokers is ${EndpointType.broker}`,
    clusterId: '',
    controllerId: NO_BROKER,
    brokers: []
  }
}
