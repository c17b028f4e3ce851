/**
 * When a request passed each of its stages, in milliseconds of the monotonic clock. The stages are Kafka's: request queue,
 * while it waits for earlier requests of the connection; local, while its handler runs; remote, while it waits for replicas,
 * records or other brokers; response queue, while it waits for earlier responses; send, until the socket has taken the
 * response.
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
