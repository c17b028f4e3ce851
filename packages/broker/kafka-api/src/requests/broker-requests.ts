import { ErrorCode, ProtocolError, Reader, Writer } from '@gregor/protocol'
import type { ApiRegistry, ServedApi } from './api-registry.ts'
import { brokerConnection, type RequestContext } from './request-context.ts'

/** A request from one broker to another. It uses Kafka's format but has no header. */
export interface BrokerRequest {
  readonly apiKey: number
  readonly apiVersion: number
  readonly body: Uint8Array
}

/** Serves a request from another broker, using the same handlers as for clients. Resolves with the response body. */
export type ServeBrokerRequest = (request: BrokerRequest) => Promise<Buffer>

export type BrokerApi = Pick<ServedApi, 'api' | 'handler'>

/** The returned function rejects with a ProtocolError if a request is unsupported. Handler errors are rethrown. */
export function brokerRequestServer(registry: ApiRegistry, brokersOnly: readonly BrokerApi[] = []): ServeBrokerRequest {
  const shared = [...registry].filter(({ betweenBrokers }) => betweenBrokers)
  const apis = new Map([...shared, ...brokersOnly].map((served) => [served.api.key, served]))
  return async ({ apiKey, apiVersion, body }) => {
    const served = apis.get(apiKey)
    if (served === undefined) {
      throw new ProtocolError(ErrorCode.INVALID_REQUEST, `API key ${apiKey} is not supported between brokers`)
    }
    const { api, handler } = served
    if (apiVersion < api.versions.min || apiVersion > api.versions.max) {
      throw new ProtocolError(ErrorCode.UNSUPPORTED_VERSION, `${api.name} version ${apiVersion} is not supported`)
    }
    const request = api.decodeRequest(new Reader(Buffer.from(body)), apiVersion)
    const response = await handler.handle(request, contextOf(apiVersion))
    const writer = new Writer()
    api.encodeResponse(writer, response, apiVersion)
    return writer.toBuffer()
  }
}

/** Requests from brokers have no client connection, so the context uses a placeholder for the connection. */
function contextOf(apiVersion: number): RequestContext {
  return {
    connection: brokerConnection,
    apiVersion,
    correlationId: 0,
    clientId: '',
    onGone: () => () => {},
    memory: undefined
  }
}
