import { type Caller, type HttpNode, permissions, topicConfigOf } from '@gregor/http'
import type { RunCalls } from '../../continuous/calls.ts'
import { upstreamProgress } from '../../continuous/upstream.ts'
import { type HandlersOf, type OutcomeHandlers, withOutcomes } from '../outcomes.ts'
import { declaredColumns, queryStatuses } from './stored-queries.ts'

/** Returns the broker's side of `RunCalls`. */
export function runHandlers(node: HttpNode, caller: Caller): OutcomeHandlers {
  return withOutcomes({
    'sql.stateBytesMax': async () => node.config.values['sql.state.max.bytes'],
    async 'sql.messageBytesMax'({ topic }) {
      caller.require(permissions.topic.describe, topic)
      return topicConfigOf(node, topic)['max.message.bytes']
    },
    async 'sql.upstream'({ topic }) {
      caller.require(permissions.topic.read, topic)
      if ((await declaredColumns(node, topic)) === undefined) return null
      return upstreamProgress(topic, await queryStatuses(node, node.self))
    }
  } satisfies HandlersOf<RunCalls>)
}
