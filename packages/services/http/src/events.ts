import { type Answer, content } from './answer.ts'
import { errorBody, httpErrorOf } from './http-error.ts'
import type { HttpRequest } from './request.ts'

export interface ServerEvent {
  readonly event?: string
  readonly id?: string
  readonly data: string
}

/** Resolves when there is room for more. */
export type SendEvents = (events: ServerEvent | readonly ServerEvent[]) => Promise<void>

/** Proxies close connections that are silent for long. */
const COMMENT_EVERY_MS = 15_000
/** Readers of a node that stops come back at different times within this. */
const RETURN_WITHIN_MS = 3000

/**
 * Server-sent events. `produce` must return when the request's `signal` aborts. What it throws becomes the event `error`. When
 * the node stops, the last event is `bye`.
 */
export function eventStream(
  { node, signal }: Pick<HttpRequest, 'node' | 'signal'>,
  produce: (send: SendEvents) => Promise<void>
): Answer {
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
    const data = JSON.stringify({ message: `Broker ${node.nodeId} stops. Connect again, to any broker.` })
    await write(`retry: ${500 + node.random.int(RETURN_WITHIN_MS)}\n${eventText({ event: 'bye', data })}`)
  })
}

function eventText({ event, id, data }: ServerEvent): string {
  return `${field('event', event)}${field('id', id)}${field('data', data)}\n`
}

/** Each line gets the name, so that no value can begin a field of its own. */
function field(name: string, value: string | undefined): string {
  return value === undefined ? '' : `${name}: ${value.replaceAll(/\r\n?|\n/g, `\n${name}: `)}\n`
}
