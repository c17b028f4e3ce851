import { groupBy } from '@gregor/base'
import type { SharePartitionKey, StateChange, StateOutcome } from '@gregor/coordinator'
import type { Api } from '@gregor/protocol'

/** A message takes no further state once it has so many batches, 10 MB. Messages between brokers have a limit. */
export const MESSAGE_BATCHES_MAX = 500_000

/** What the requests 83 to 87 have in common: one group, and something for each partition. */
export interface StateRequest<Fields> {
  readonly groupId: string
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly (Fields & { readonly partition: number })[]
  }[]
}

/** Their responses have the partitions in the order of the request. */
export interface StateResponse<Answer> {
  readonly results: readonly { readonly topicId: string; readonly partitions: readonly Answer[] }[]
}

/** One of these requests, as its sender sees it. */
export type StateApi<Fields, Answer extends StateOutcome> = Api<
  unknown,
  StateRequest<Fields>,
  StateResponse<Answer>,
  never
>

/** What is asked about one share partition. */
export interface Query {
  readonly api: StateApi<object, StateOutcome>
  readonly key: SharePartitionKey
  readonly fields: object
}

/** Divides questions into those that can share a request. */
export function* perRequest<Asked extends Query>(queries: readonly Asked[]): Generator<readonly Asked[]> {
  for (const alike of groupBy(queries, ({ api, key }) => `${api.key} ${key.groupId}`).values()) {
    let [from, batchCount] = [0, 0]
    for (const [index, { fields }] of alike.entries()) {
      if ('stateBatches' in fields) batchCount += (fields as StateChange).stateBatches.length
      if (batchCount < MESSAGE_BATCHES_MAX && index < alike.length - 1) continue
      yield alike.slice(from, index + 1)
      from = index + 1
      batchCount = 0
    }
  }
}

/** The request for questions about one group, and the questions in the order in which they are answered. */
export function stateRequest<Asked extends Query>(
  queries: readonly Asked[]
): { readonly request: StateRequest<object>; readonly order: readonly Asked[] } {
  const byTopic = groupBy(queries, ({ key }) => key.topicId)
  const topics = Array.from(byTopic, ([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(({ key, fields }) => ({ partition: key.partition, ...fields }))
  }))
  return { request: { groupId: queries[0]!.key.groupId, topics }, order: [...byTopic.values()].flat() }
}
