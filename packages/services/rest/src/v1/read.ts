import {
  type HttpResponse,
  content,
  errorBody,
  eventStream,
  httpErrorOf,
  type HttpRequest,
  type SendEvents,
  type ServerEvent
} from '@gregor/http'
import { errors, restErrorOf } from '../errors.ts'
import { preferred } from '../input/accept.ts'
import { readOptionsOf } from './read-options.ts'
import { planStream, TopicStream } from './topic-stream.ts'

const eventsType = 'text/event-stream'
const linesType = 'application/x-ndjson'
/** Write periodically, because proxies close idle connections and only a write can detect a disconnected client. */
const SPACE_EVERY_MS = 15_000

export async function readTopic(request: HttpRequest): Promise<HttpResponse> {
  const type = preferred(request.headers['accept'], [eventsType, linesType])
  if (type === undefined) throw errors.notAcceptable(`The Accept header must allow ${eventsType} or ${linesType}.`)
  const plan = await planStream(request, readOptionsOf(request))
  return (type === eventsType ? eventStream : lineStream)(request, (send) =>
    new TopicStream(request, plan).run(send).catch((error: unknown) => Promise.reject(restErrorOf(error)))
  )
}

/** Streams the events as JSON lines. Every line that is not a record has an `event` field. */
function lineStream({ node, signal }: HttpRequest, produce: (send: SendEvents) => Promise<void>): HttpResponse {
  return content(linesType, async ({ write }) => {
    let writtenAtMs = node.clock.monotonicMs()
    const send: SendEvents = async (events) => {
      const text = [events].flat().map(lineOf).join('')
      if (text === '' && node.clock.monotonicMs() - writtenAtMs < SPACE_EVERY_MS) return
      await write(text === '' ? ' ' : text)
      writtenAtMs = node.clock.monotonicMs()
    }
    try {
      await produce(send)
    } catch (error) {
      if (!signal.aborted) await send({ event: 'error', data: JSON.stringify(errorBody(httpErrorOf(error))) })
    }
    const message = `Broker ${node.nodeId} is shutting down. Continue on any broker, passing the last id as "from".`
    if (node.stopping.aborted) await send({ event: 'bye', data: JSON.stringify({ message }) })
  })
}

function lineOf({ event, id, data }: ServerEvent): string {
  // Only an EventSource needs these events, because only an EventSource reconnects automatically.
  if (event === 'start' || event === 'end') return ''
  return event === 'record' ? `${data.slice(0, -1)},"id":"${id}"}\n` : `{"event":"${event}",${data.slice(1)}\n`
}
