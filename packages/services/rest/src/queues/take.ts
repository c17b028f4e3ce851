import { onAbort } from '@gregor/base'
import { type Delivery, KafkaError, unknownTopic } from '@gregor/client'
import { type HttpResponse, content, type HttpRequest, noContent, permissions, stops } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { concurrencyLimit } from '../concurrency-limit.ts'
import { errors, RestCode, restError } from '../errors.ts'
import { queryOf } from '../input/fields.ts'
import { decoderFor } from '../schemas/decoder.ts'
import { formatOf, type ReadOptions } from '../v1/read-options.ts'
import { recordsAsJson } from '../v1/record-json.ts'
import { RECORDS_PER_TAKE_MAX } from './queue-member.ts'
import { type Membership, queueMembers } from './queue-members.ts'
import { receiptText } from './receipts.ts'
import { queueUnpacker } from './unpacker.ts'

const WAIT_MS_DEFAULT = 20_000
const WAIT_MS_MAX = 60_000
/** Caps pending `take` requests, so that connections remain free for acknowledgements, streams and Prometheus. */
const countTake = concurrencyLimit(({ connectionsMax }) => Math.floor(0.4 * connectionsMax), 'takes')

/** Responds with one JSON line per record, or with an empty body if there are none. */
export async function take(request: HttpRequest): Promise<HttpResponse> {
  const { caller, node, signal } = request
  const query = queryOf(request).only(['topic', 'limit', 'wait', 'format'])
  const recordsMax = query.integer('limit', { min: 1, max: RECORDS_PER_TAKE_MAX }) ?? 1
  const endMs = node.clock.monotonicMs() + Math.min(query.span('wait') ?? WAIT_MS_DEFAULT, WAIT_MS_MAX)
  const format = formatOf(query)
  const queue = { group: request.param('group'), topics: topicsOf(request) }
  requirePermissions(request, queue)
  const missing = queue.topics.find((topic) => node.metadata.image.topicByName(topic) === undefined)
  if (missing !== undefined) throw unknownTopic(missing)
  countTake(request)
  const membership = node.part(queueMembers).of(caller, queue)
  const deliveries = await membership.member.take({ recordsMax, endMs, signal: untilStop(request) }).catch(explain)
  if (deliveries.length === 0 && node.stopping.aborted) throw stops(node)
  holdUntilSent(request, deliveries)
  const lines = await linesOf(request, membership, { deliveries, format }).catch(async (error: unknown) => {
    await membership.member.giveBack(deliveries)
    throw error
  })
  if (signal.aborted) await membership.member.giveBack(deliveries)
  return lines === '' || signal.aborted ? noContent : content('application/x-ndjson', lines)
}

/**
 * Authorizes every HTTP request, because the member's Kafka requests always carry the address of the worker that
 * created the member.
 */
export function requirePermissions({ caller }: HttpRequest, queue: Pick<Membership, 'group' | 'topics'>): void {
  caller.require(permissions.group.read, queue.group)
  for (const topic of queue.topics) caller.require(permissions.topic.read, topic)
}

function holdUntilSent({ node, signal }: HttpRequest, deliveries: readonly Delivery[]): void {
  const unpacker = node.part(queueUnpacker)
  const bytes = deliveries.reduce((sum, { unpackedBytes }) => sum + unpackedBytes, 0)
  unpacker.hold(bytes)
  onAbort(signal, () => unpacker.free(bytes))
}

function topicsOf({ query }: HttpRequest): string[] {
  const topics = new Set(query.getAll('topic').flatMap((names) => names.split(',')))
  if (topics.size === 0 || topics.has('')) throw errors.malformed('Specify the topic, as in ?topic=mail.')
  return [...topics].sort()
}

function untilStop({ node, signal }: HttpRequest): AbortSignal {
  const end = new AbortController()
  const forget = onAbort(node.stopping, () => end.abort())
  onAbort(signal, () => {
    forget()
    end.abort()
  })
  return end.signal
}

const codes = new Map<number | undefined, RestCode>([
  [ErrorCode.GROUP_MAX_SIZE_REACHED, RestCode.tooMany],
  // These two errors mean that the group name is already used by a consumer group.
  [ErrorCode.INCONSISTENT_GROUP_PROTOCOL, RestCode.conflict],
  [ErrorCode.GROUP_ID_NOT_FOUND, RestCode.conflict]
])

function explain(error: unknown): never {
  const code = error instanceof KafkaError ? codes.get(error.code) : undefined
  throw code === undefined ? error : restError(code, (error as KafkaError).message)
}

async function linesOf(
  request: HttpRequest,
  { key }: Membership,
  { deliveries, format }: { readonly deliveries: readonly Delivery[]; readonly format: ReadOptions['format'] }
): Promise<string> {
  const records = await recordsAsJson(decoderFor(request), deliveries, format)
  const lines = deliveries.map(({ lock, lockMs, deliveryCount, topic }, index) => {
    const receipt = receiptText({ broker: request.node.nodeId, member: key, lock })
    return `${JSON.stringify({ receipt, lockMs, deliveryCount, topic }).slice(0, -1)},${records[index]!.slice(1)}\n`
  })
  return lines.join('')
}
