import { groupBy } from '@gregor/base'
import type { SharePartitionKey, StateOutcome } from '@gregor/coordinator'
import type { Api } from '@gregor/protocol'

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

interface Question {
  readonly key: SharePartitionKey
  readonly fields: object
}

/** The request for questions about one group, and the questions in the order in which they are answered. */
export function stateRequest<Asked extends Question>(
  questions: readonly Asked[]
): { readonly request: StateRequest<object>; readonly order: readonly Asked[] } {
  const byTopic = groupBy(questions, ({ key }) => key.topicId)
  const topics = Array.from(byTopic, ([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(({ key, fields }) => ({ partition: key.partition, ...fields }))
  }))
  return { request: { groupId: questions[0]!.key.groupId, topics }, order: [...byTopic.values()].flat() }
}
