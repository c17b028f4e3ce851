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
import { onHostBroker, deleteInstance, instancePath, presenceRoute } from './instance-homes.ts'
import { jsonHandler } from './media-types.ts'

const permission = 'Read on the group and the topics, as the creator of the instance'

const onInstance = (method: Method, path: string, doc: string, call: (call: Call) => unknown): Route => ({
  method,
  path: `${instancePath}/${path}`,
  doc,
  permission,
  handle: onHostBroker(async (request, instance) => {
    const body = await bodyOf(request)
    return instance.exclusively(() => jsonHandler(() => call({ request, body, instance }))(request))
  })
})

export const v2ConsumerRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: '/consumers/{group}',
    doc: 'Creates a consumer instance.',
    permission: 'Read on the group',
    handle: jsonHandler(create)
  },
  { method: 'DELETE', path: instancePath, doc: 'Deletes a consumer instance.', permission, handle: deleteInstance },
  onInstance('POST', 'subscription', 'Joins the group and subscribes to `topics` or a `topic_pattern`.', subscribe),
  onInstance('GET', 'subscription', 'Lists the subscribed topics.', subscription),
  onInstance('DELETE', 'subscription', 'Unsubscribes and releases all partitions.', ({ instance }) =>
    instance.unsubscribe()
  ),
  onInstance('POST', 'assignments', 'Assigns partitions manually, without joining the group.', assign),
  onInstance('GET', 'assignments', 'Lists the assigned partitions.', ({ instance: { partitions } }) => ({
    partitions
  })),
  {
    method: 'GET',
    path: `${instancePath}/records`,
    doc: 'Reads the next records.',
    permission,
    consumes: true,
    handle: onHostBroker(read)
  },
  onInstance(
    'POST',
    'offsets',
    'Commits the given offsets. If none are given, commits the offsets of all records that have been read.',
    commit
  ),
  onInstance(
    'GET',
    'offsets',
    'Shows the committed offsets of the partitions that are listed in the request body.',
    committed
  ),
  onInstance('POST', 'positions', 'Seeks to offsets or timestamps.', seek),
  onInstance('POST', 'positions/beginning', 'Seeks to the beginning.', (call) => seekTo(call, logPlace.earliest)),
  onInstance('POST', 'positions/end', 'Seeks to the end.', (call) => seekTo(call, logPlace.latest)),
  presenceRoute
]
