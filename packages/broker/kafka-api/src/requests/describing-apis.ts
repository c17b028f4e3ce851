import { ApiKey, ErrorCode } from '@gregor/protocol'
import type { DeleteAclsRequest } from '@gregor/protocol/messages/delete-acls'
import type { DescribeConfigsRequest } from '@gregor/protocol/messages/describe-configs'
import type { DescribeGroupsRequest } from '@gregor/protocol/messages/describe-groups'
import type { DescribeProducersRequest } from '@gregor/protocol/messages/describe-producers'
import type { DescribeTransactionsRequest } from '@gregor/protocol/messages/describe-transactions'
import type { Failure } from './handler.ts'

/**
 * Whether an API only returns the broker's state. Its response can be far larger than its request, and the request can
 * be run again if there is no memory for the response.
 */
export const isDescribing = (name: string): boolean => /Describe|^List|^(?:Metadata|OffsetFetch)$/.test(name)

/** As in Kafka, each repetition gets its own result. The limit keeps a short request from multiplying a large one. */
export const REPEATS_MAX = 10

const groupIds = (request: { readonly groupIds: readonly string[] }) => request.groupIds
const groups = (request: { readonly groups: readonly { readonly groupId: string }[] }) =>
  request.groups.map(({ groupId }) => groupId)

/** For the APIs in which one element of a list can have a result of any size, returns what the elements refer to. */
const subjectsOf = new Map<number, (request: never) => readonly string[]>([
  [ApiKey.OffsetFetch, groups],
  [ApiKey.DescribeGroups, (request: DescribeGroupsRequest) => request.groups],
  [ApiKey.DeleteAcls, ({ filters }: DeleteAclsRequest) => filters.map((filter) => JSON.stringify(filter))],
  [
    ApiKey.DescribeConfigs,
    ({ resources }: DescribeConfigsRequest) =>
      resources.flatMap(({ resourceType, resourceName, configurationKeys }) =>
        configurationKeys?.length ? [] : `${resourceName} (resource type ${resourceType})`
      )
  ],
  [
    ApiKey.DescribeProducers,
    ({ topics }: DescribeProducersRequest) =>
      topics.flatMap(({ name, partitionIndexes }) => partitionIndexes.map((index) => `${name}-${index}`))
  ],
  [ApiKey.DescribeTransactions, (request: DescribeTransactionsRequest) => request.transactionalIds],
  [ApiKey.ConsumerGroupDescribe, groupIds],
  [ApiKey.ShareGroupDescribe, groupIds],
  [ApiKey.StreamsGroupDescribe, groupIds],
  [ApiKey.DescribeShareGroupOffsets, groups]
])

/** Returns the error for a request that names the same thing too often. */
export function repetitionIn(apiKey: number, request: unknown): Failure | undefined {
  const subjects = subjectsOf.get(apiKey)?.(request as never)
  if (subjects === undefined || subjects.length <= REPEATS_MAX) return undefined
  const counts = new Map<string, number>()
  for (const subject of subjects) {
    const count = (counts.get(subject) ?? 0) + 1
    counts.set(subject, count)
    if (count <= REPEATS_MAX) continue
    const errorMessage = `The request names ${subject.slice(0, 100)} more than ${REPEATS_MAX} times`
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage }
  }
  return undefined
}
