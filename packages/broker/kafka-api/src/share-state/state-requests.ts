import { groupBy } from '@gregor/base'
import { notesWeight, type SharePartitionKey, type StateChange, type StateOutcome } from '@gregor/coordinator'
import type { Api } from '@gregor/protocol'

/** Inter-broker messages have a size limit. A message is full once it holds this many state batches (10 MB). */
export const MESSAGE_BATCHES_MAX = 500_000

export const weightOf = ({ stateBatches, notes }: Pick<StateChange, 'stateBatches' | 'notes'>): number =>
  stateBatches.length + notesWeight(notes)

/** The common structure of the requests with API keys 83 to 87. Each has one group and per-partition fields. */
export interface StateRequest<Fields> {
  readonly groupId: string
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly (Fields & { readonly partition: number })[]
  }[]
}

/** The response lists the partitions in the same order as the request. */
export interface StateResponse<Result> {
  readonly results: readonly { readonly topicId: string; readonly partitions: readonly Result[] }[]
}

/** Describes one of the share group state APIs from the sender's point of view. */
export type StateApi<Fields, Result extends StateOutcome> = Api<
  unknown,
  StateRequest<Fields>,
  StateResponse<Result>,
  never
>

export interface Query {
  readonly api: StateApi<object, StateOutcome>
  readonly key: SharePartitionKey
  readonly fields: object
}

/** Splits the queries into batches, each of which can be sent in one request. */
export function* perRequest<Item extends Query>(queries: readonly Item[]): Generator<readonly Item[]> {
  for (const alike of groupBy(queries, ({ api, key }) => `${api.key} ${key.groupId}`).values()) {
    let [from, batchCount] = [0, 0]
    for (const [index, { fields }] of alike.entries()) {
      if ('stateBatches' in fields) batchCount += weightOf(fields as StateChange)
      if (batchCount < MESSAGE_BATCHES_MAX && index < alike.length - 1) continue
      yield alike.slice(from, index + 1)
      from = index + 1
      batchCount = 0
    }
  }
}

/** Builds one request from a group's queries. Also returns the queries in the order that the response will use. */
export function stateRequest<Item extends Query>(
  queries: readonly Item[]
): { readonly request: StateRequest<object>; readonly order: readonly Item[] } {
  const byTopic = groupBy(queries, ({ key }) => key.topicId)
  const topics = Array.from(byTopic, ([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(({ key, fields }) => ({ partition: key.partition, ...fields }))
  }))
  return { request: { groupId: queries[0]!.key.groupId, topics }, order: [...byTopic.values()].flat() }
}
