/**
 * The monotonic times at which a request passed each stage. The stages are the same as Kafka's:
 * - request queue: waiting for earlier requests on the connection
 * - local: running the handler
 * - remote: waiting for replicas, records or other brokers
 * - response queue: waiting for earlier responses
 * - send: until the socket has accepted the response
 */
export class RequestTimes {
  readonly takenMs: number
  startedMs: number
  handledMs: number
  respondedMs: number
  leftMs: number

  constructor(takenMs: number) {
    this.takenMs = takenMs
    this.startedMs = takenMs
    this.handledMs = takenMs
    this.respondedMs = takenMs
    this.leftMs = takenMs
  }
}
