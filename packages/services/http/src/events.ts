import { type HttpResponse, content } from './response.ts'
import { errorBody, httpErrorOf } from './http-error.ts'
import type { HttpRequest } from './request.ts'

export interface ServerEvent {
  readonly event?: string
  readonly id?: string
  readonly data: string
}

/** Resolves when the connection can take more data. */
export type SendEvents = (events: ServerEvent | readonly ServerEvent[]) => Promise<void>

/** Proxies close connections that are idle for too long. */
const COMMENT_EVERY_MS = 15_000
/** When a node shuts down, its clients reconnect at random times within this interval. */
const RETURN_WITHIN_MS = 3000

/**
 * Streams server-sent events. `produce` must return when the request's `signal` aborts. If `produce` throws, the client
 * gets an `error` event. When the node shuts down, the last event is `bye`.
 */
export function eventStream(
  { node, signal }: Pick<HttpRequest, 'node' | 'signal'>,
  produce: (send: SendEvents) => Promise<void>
): HttpResponse {
  return content('text/event-stream', async ({ write }) => {
    const send: SendEvents = (events) => write([events].flat().map(eventText).join(''))
    const comment = (): void => {
      void write(':\n\n')
      timer = node.scheduler.after(COMMENT_EVERY_MS, comment)
    }
    let timer = node.scheduler.after(COMMENT_EVERY_MS, comment)
    try {
      await produce(send)
    } catch (error) {
      if (!signal.aborted) await send({ event: 'error', data: JSON.stringify(errorBody(httpErrorOf(error))) })
    } finally {
      timer.cancel()
    }
    if (!node.stopping.aborted) return
    const data = JSON.stringify({ message: `Broker ${node.nodeId} is shutting down. Reconnect to any broker.` })
    await write(`retry: ${500 + node.random.int(RETURN_WITHIN_MS)}\n${eventText({ event: 'bye', data })}`)
  })
}

function eventText({ event, id, data }: ServerEvent): string {
  return `${field('event', event)}${field('id', id)}${field('data', data)}\n`
}

/** Every line is prefixed with the field name, so that a value cannot inject another field. */
function field(name: string, value: string | undefined): string {
  return value === undefined ? '' : `${name}: ${value.replaceAll(/\r\n?|\n/g, `\n${name}: `)}\n`
}
