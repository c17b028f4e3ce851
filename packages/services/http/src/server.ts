export type { Arrival, KafkaListener } from './access/listeners.ts'
export { sessionRoutes } from './access/session-routes.ts'
export { type NodeExchange, serveRequest } from './io/serve-request.ts'
export { HttpService, type HttpServiceOptions } from './serving/service.ts'
