import type { Session } from '@gregor/admin'
import { checked, type FetchPosition, isTransient, KafkaError, retry } from '@gregor/client'
import { type HttpResponse, type HttpRequest, json, permissions, unmarkedBody } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import {
  ConsumerGroupDescribeApi,
  type ConsumerGroupDescribeResponse
} from '@gregor/protocol/messages/consumer-group-describe'
import { errors } from '../errors.ts'
import { bodyOf, queryOf } from '../input/fields.ts'
import { GroupOffsets } from '../reading/offsets.ts'
import { partitionOf, topicInPath } from '../topics.ts'
import { type EventId, parseEventId } from './event-id.ts'

type Member = ConsumerGroupDescribeResponse['groups'][number]['members'][number]

/** Commits the offsets encoded in an event id. Any broker can handle this. Committed offsets never move backward. */
export async function commitEvent(request: HttpRequest): Promise<HttpResponse> {
  const { caller, session } = request
  const id = await eventIdIn(request)
  const group = groupOf(request, id)
  caller.require(permissions.group.read, group)
  caller.require(permissions.topic.read, request.param('topic'))
  const topic = await topicInPath(request)
  for (const partition of id.offsets.keys()) partitionOf(topic, partition)
  const wanted = Array.from(id.offsets, ([partition, offset]) => ({ topic: topic.name, partition, offset }))
  const offsets = new GroupOffsets(session, group)
  const before = new Map((await offsets.of(wanted)).map(({ partition, offset }) => [partition, offset]))
  const ahead = wanted.filter(({ partition, offset }) => offset > (before.get(partition) ?? -1))
  const attempt = async (): Promise<FetchPosition[]> => {
    const member = id.member && (await findMember(session, id.member))
    const own = member === undefined ? ahead : ahead.filter((position) => owns(member, position))
    const identity = member && { memberId: member.memberId, generationIdOrMemberEpoch: member.memberEpoch }
    await offsets.tryCommit(own, identity)
    return own
  }
  const committed = await retry(session, attempt, { retryIf: isRetriable })
  return json({ group, committed: committed.map(({ partition, offset }) => ({ partition, offset })) })
}

const isRetriable = (error: unknown): boolean =>
  isTransient(error) || (error instanceof KafkaError && error.code === ErrorCode.STALE_MEMBER_EPOCH)

async function eventIdIn(request: HttpRequest): Promise<EventId> {
  const text = (await unmarkedBody(await request.body())).toString().trim()
  if (!text.startsWith('{')) return parseEventId(text, 'The body')
  return parseEventId((await bodyOf(request)).text('id') ?? '', '"id"')
}

function groupOf(request: HttpRequest, { member }: EventId): string {
  const group = queryOf(request).only(['group']).name('group') ?? member?.group
  if (group === undefined)
    throw errors.malformed('This event id comes from a stream without a group. Specify the group with ?group=.')
  if (member !== undefined && member.group !== group)
    throw errors.malformed(`This event id comes from group ${member.group}, not ${group}.`)
  return group
}

async function findMember(
  { cluster, pause }: Session,
  { id, group }: NonNullable<EventId['member']>
): Promise<Member | undefined> {
  const coordinator = await cluster.coordinator(group, pause)
  const { groups } = await coordinator.request(ConsumerGroupDescribeApi, {
    groupIds: [group],
    includeAuthorizedOperations: false
  })
  const [found] = groups
  if (found === undefined || found.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return undefined
  checked(found.errorCode, `Group ${group}`, found.errorMessage)
  return found.members.find(({ memberId }) => memberId === id)
}

const owns = ({ assignment }: Member, { topic, partition }: FetchPosition): boolean =>
  assignment.topicPartitions.some(({ topicName, partitions }) => topicName === topic && partitions.includes(partition))
