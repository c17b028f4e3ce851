import { logPlace } from '@gregor/client'
import type { Method, Route } from '@gregor/http'
import { bodyOf } from '../input/fields.ts'
import {
  assign,
  type Call,
  commit,
  committed,
  create,
  read,
  seek,
  seekTo,
  subscribe,
  subscription
} from './consumer-calls.ts'
import { atHome, deleteInstance, instancePath, presenceRoute } from './instance-homes.ts'
import { answering } from './media-types.ts'

const right = 'Read on the group and the topics, as the creator of the instance'

const onInstance = (method: Method, path: string, doc: string, call: (call: Call) => unknown): Route => ({
  method,
  path: `${instancePath}/${path}`,
  doc,
  right,
  handle: atHome(async (request, instance) => {
    const body = await bodyOf(request)
    return instance.exclusively(() => answering(() => call({ request, body, instance }))(request))
  })
})

export const v2ConsumerRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: '/consumers/{group}',
    doc: 'Creates a consumer instance.',
    right: 'Read on the group',
    handle: answering(create)
  },
  { method: 'DELETE', path: instancePath, doc: 'Deletes a consumer instance.', right, handle: deleteInstance },
  onInstance('POST', 'subscription', 'Joins the group, for `topics` or a `topic_pattern`.', subscribe),
  onInstance('GET', 'subscription', 'Lists the subscribed topics.', subscription),
  onInstance('DELETE', 'subscription', 'Gives up all partitions.', ({ instance }) => instance.unsubscribe()),
  onInstance('POST', 'assignments', 'Chooses partitions, without joining the group.', assign),
  onInstance('GET', 'assignments', 'Lists the partitions.', ({ instance: { partitions } }) => ({ partitions })),
  {
    method: 'GET',
    path: `${instancePath}/records`,
    doc: 'Reads the next records.',
    right,
    consumes: true,
    handle: atHome(read)
  },
  onInstance('POST', 'offsets', 'Commits the given records, or all that were read.', commit),
  onInstance('GET', 'offsets', 'Shows the committed offsets of the partitions in the body.', committed),
  onInstance('POST', 'positions', 'Moves to offsets or times.', seek),
  onInstance('POST', 'positions/beginning', 'Moves to the beginning.', (call) => seekTo(call, logPlace.earliest)),
  onInstance('POST', 'positions/end', 'Moves to the end.', (call) => seekTo(call, logPlace.latest)),
  presenceRoute
]
