import { LeaderEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { type SavedState, type SharePartitionKey, type ShareStates, withoutState } from '@gregor/coordinator'
import { type Api, ErrorCode } from '@gregor/protocol'
import { DeleteShareGroupStateApi } from '@gregor/protocol/messages/delete-share-group-state'
import { InitializeShareGroupStateApi } from '@gregor/protocol/messages/initialize-share-group-state'
import { ReadShareGroupStateApi } from '@gregor/protocol/messages/read-share-group-state'
import { ReadShareGroupStateSummaryApi } from '@gregor/protocol/messages/read-share-group-state-summary'
import { WriteShareGroupStateApi } from '@gregor/protocol/messages/write-share-group-state'
import type { BrokerApi } from '../requests/broker-requests.ts'
import { MESSAGE_BATCHES_MAX, type StateRequest, type StateResponse, weightOf } from './state-requests.ts'

/** API keys 83 to 87, which only brokers send. Clients can neither see nor call these APIs. */
export function shareStateApis(coordinator: ShareStates): readonly BrokerApi[] {
  return [
    serve(InitializeShareGroupStateApi, (request) =>
      callEach(request, (key, start) => coordinator.initialize(key, start))
    ),
    serve(ReadShareGroupStateApi, (request) =>
      callEach(request, (key, { leaderEpoch }) => coordinator.read(key, LeaderEpoch(leaderEpoch)), whileSpaceLeft())
    ),
    serve(WriteShareGroupStateApi, (request) => callEach(request, (key, change) => coordinator.write(key, change))),
    serve(DeleteShareGroupStateApi, (request) =>
      callEach(request, (key, { ticket }) => coordinator.delete(key, ticket))
    ),
    serve(ReadShareGroupStateSummaryApi, (request) => callEach(request, (key) => coordinator.readSummary(key)))
  ]
}

function serve<Request, ResponseInput>(
  api: Api<Request, never, unknown, ResponseInput>,
  handle: (request: Request) => Promise<NoInfer<ResponseInput>>
): BrokerApi {
  return { api, handler: { handle } }
}

async function callEach<Fields, Result>(
  { groupId, topics }: StateRequest<Fields>,
  call: (key: SharePartitionKey, fields: Fields) => Promise<Result>,
  fit: (response: Result) => Result = (response) => response
): Promise<StateResponse<Result & { readonly partition: number }>> {
  const results = topics.map(async ({ topicId, partitions }) => {
    const responses = await Promise.all(
      partitions.map((fields) =>
        call({ groupId, topicId: TopicId(topicId), partition: PartitionIndex(fields.partition) }, fields)
      )
    )
    return {
      topicId,
      partitions: responses.map((response, index) => ({ partition: partitions[index]!.partition, ...fit(response) }))
    }
  })
  return { results: await Promise.all(results) }
}

/** Adds states to a response until the response is full. The requester must ask again for the remaining states. */
function whileSpaceLeft(): (state: SavedState) => SavedState {
  let space = MESSAGE_BATCHES_MAX
  return (state) => {
    if (space <= 0) return withoutState(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'The state did not fit in the response')
    const taken = { ...state }
    space -= weightOf(taken)
    return taken
  }
}
