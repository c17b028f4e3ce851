import type { Route } from '@gregor/http'
import { lookUpKey } from '../tables/look-up.ts'
import { commitEvent } from './commit.ts'
import { readTopic } from './read.ts'
import { writeTopic } from './write.ts'

export const v1Routes: readonly Route[] = [
  {
    method: 'POST',
    path: '/v1/topics/{topic}',
    doc: 'Writes the body as one record, or each JSON line as a separate record.',
    permission: 'Write on the topic',
    handle: writeTopic
  },
  {
    method: 'GET',
    path: '/v1/topics/{topic}',
    doc: 'Streams records as server-sent events or as lines of JSON.',
    permission: 'Read on the topic, and on the group if there is one',
    joinsBy: 'group',
    handle: readTopic
  },
  {
    method: 'POST',
    path: '/v1/topics/{topic}/commit',
    doc: 'Takes the offsets from an event id and commits them for the consumer group.',
    permission: 'Read on the topic and the group',
    handle: commitEvent
  },
  {
    method: 'GET',
    path: '/v1/tables/{topic}/{key}',
    doc: 'Returns the last record with this key from a compacted topic.',
    permission: 'Read on the topic',
    handle: lookUpKey
  }
]
