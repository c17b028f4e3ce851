import { ErrorCode } from '@gregor/protocol'
import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import {
  StreamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatRequest
} from '@gregor/protocol/messages/streams-group-heartbeat'
import type { RawClient } from '../clients/raw-client.ts'
import { type HeartbeatFields, StreamsThread, taskNames } from './streams.ts'
import { until } from '../until.ts'

const coordinatorErrors = new Set<number>([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR
])

/** Sends one streams group's requests to a single broker, and records the responses without their message texts. */
export class StreamsTranscript {
  readonly entries: object[] = []
  readonly #client: RawClient
  readonly #joinFields: HeartbeatFields & { readonly groupId: string }

  constructor(client: RawClient, joinFields: HeartbeatFields & { readonly groupId: string }) {
    this.#client = client
    this.#joinFields = joinFields
  }

  async join(memberId: string, fields: HeartbeatFields = {}): Promise<StreamsThread> {
    const thread = new StreamsThread(memberId, { ...this.#joinFields, ...fields })
    await this.#send(thread, thread.joinRequest())
    return thread
  }

  beat(thread: StreamsThread, fields: HeartbeatFields = {}): Promise<void> {
    return this.#send(thread, thread.request(fields))
  }

  async describe(): Promise<void> {
    const request = { groupIds: [this.#joinFields.groupId], includeAuthorizedOperations: true }
    const { groups } = await this.#client.request(StreamsGroupDescribeApi, 1, {
      ...request,
      includeTopologyDescription: false
    })
    const { errorMessage: _, notReadyReason: _reason, members, ...group } = groups[0]!
    this.entries.push({
      ...group,
      members: members.toSorted((left, right) => left.memberId.localeCompare(right.memberId))
    })
  }

  async #send(thread: StreamsThread, request: StreamsGroupHeartbeatRequest): Promise<void> {
    const response = await until('the coordinator is ready', async () => {
      const each = await this.#client.request(StreamsGroupHeartbeatApi, 1, request)
      return coordinatorErrors.has(each.errorCode) ? undefined : each
    })
    const { errorCode, memberEpoch, status, activeTasks } = thread.receive(response)
    const statusCodes = status?.map(({ statusCode }) => statusCode)
    const rest = { memberEpoch, statusCodes, active: activeTasks && taskNames(activeTasks) }
    this.entries.push({ memberId: thread.memberId, errorCode, ...(errorCode === ErrorCode.NONE && rest) })
  }
}
