import { compilePattern } from '@gregor/base'
import type { FetchPosition, TopicPartition } from '@gregor/client'
import { type HttpResponse, content, type HttpRequest, permissions } from '@gregor/http'
import { errors, RestCode } from '../errors.ts'
import { preferred } from '../input/accept.ts'
import { bodyOf, type Fields } from '../input/fields.ts'
import { allTopics, checkPlaces } from '../topics.ts'
import type { ConsumerInstance } from './consumer-instance.ts'
import { createInstance } from './instance-homes.ts'
import { formats, plainTypes, typeOf } from './media-types.ts'
import { TIMEOUT_MS_DEFAULT } from './poll.ts'

export interface Call {
  readonly request: HttpRequest
  readonly body: Fields
  readonly instance: ConsumerInstance
}

const NAME_LENGTH_MAX = 249
/** The limit exists because each instance keeps its topic names in memory. */
const SUBSCRIBED_TOPICS_MAX = 500
/** The last two values come from Kafka's old consumer. Clients still send them. */
const resets = {
  earliest: 'earliest',
  latest: 'latest',
  none: 'none',
  smallest: 'earliest',
  largest: 'latest'
} as const

export async function create(request: HttpRequest): Promise<object> {
  const body = await bodyOf(request, RestCode.invalidConsumerConfig)
  const name = body.name('name') ?? body.name('id')
  if (name === '' || (name ?? '').length > NAME_LENGTH_MAX)
    throw body.wrong('name', `1 to ${NAME_LENGTH_MAX} characters long`)
  return createInstance(request, name, {
    group: request.param('group'),
    format: body.choice('format', formats) ?? 'binary',
    offsetReset: resets[body.choice('auto.offset.reset', Object.keys(resets) as (keyof typeof resets)[]) ?? 'latest'],
    autoCommit: body.flag('auto.commit.enable') ?? body.flag('enable.auto.commit') ?? true,
    readCommitted: body.choice('isolation.level', ['read_uncommitted', 'read_committed']) === 'read_committed',
    timeoutMs: body.integer('consumer.request.timeout.ms') ?? TIMEOUT_MS_DEFAULT,
    bytesMin: body.integer('fetch.min.bytes', { min: -1 }) ?? 0
  })
}

export async function subscribe({ request, body, instance }: Call): Promise<void> {
  const topics = body.list('topics', (item, at) => item.name(at))
  const pattern = body.name('topic_pattern')
  if (pattern !== undefined) {
    if (topics !== undefined) throw errors.wrongState('Subscribe to "topics" or to a "topic_pattern", not to both.')
    const fault = compilePattern(pattern)
    if (typeof fault === 'string') throw body.wrong('topic_pattern', `a regular expression (${fault})`)
    return instance.subscribe({ subscribedTopicRegex: pattern })
  }
  const names = [...new Set(topics ?? body.missing('topics'))]
  if (names.length > SUBSCRIBED_TOPICS_MAX || names.some(({ length }) => length > NAME_LENGTH_MAX))
    throw body.wrong('topics', `at most ${SUBSCRIBED_TOPICS_MAX} topic names. Use "topic_pattern" to match more topics`)
  for (const name of names) request.caller.require(permissions.topic.read, name)
  return names.length === 0 ? instance.unsubscribe() : instance.subscribe({ subscribedTopicNames: names })
}

export async function subscription({ request, instance: { topics } }: Call): Promise<object> {
  if (topics === undefined || 'subscribedTopicNames' in topics) return { topics: topics?.subscribedTopicNames ?? [] }
  const matches = compilePattern(topics.subscribedTopicRegex)
  const names = (await allTopics(request.session)).map(({ name }) => name)
  return { topics: typeof matches === 'string' ? [] : names.filter(matches) }
}

export async function assign({ request, body, instance }: Call): Promise<void> {
  const places = placesIn(body)
  await checkReadable(request, places)
  await instance.assign(places)
}

export async function read(request: HttpRequest, instance: ConsumerInstance): Promise<HttpResponse> {
  const { format } = instance.settings
  const type = preferred(request.headers['accept'], [typeOf(format), ...plainTypes])
  if (type === undefined)
    throw errors.otherFormat(
      `This consumer instance uses the format ${format}, so the Accept header must allow ${typeOf(format)}.`
    )
  return content(type, await instance.exclusively(() => instance.read(request)))
}

/** The client sends the offset of the last processed record, whereas Kafka stores the next offset. */
export async function commit({ request, body, instance }: Call): Promise<void> {
  // Unknown fields are rejected, because a misspelled `offsets` would otherwise commit everything.
  const given = body.only(['offsets']).objects('offsets')
  const offsets = given?.map((item) => {
    const position = positionOf(item)
    return { ...position, offset: position.offset + 1, metadata: item.name('metadata') ?? '' }
  })
  await checkReadable(request, offsets ?? [])
  await instance.commit(offsets)
}

export async function committed({ body, instance }: Call): Promise<object> {
  return { offsets: await instance.offsets.of(body.objects('partitions')?.map(placeOf) ?? instance.partitions) }
}

export async function seek({ body, instance }: Call): Promise<void> {
  const times = body
    .objects('timestamps')
    ?.map((item) => ({ place: placeOf(item), time: item.time('timestamp') ?? item.missing('timestamp') }))
  instance.seek(body.objects('offsets')?.map(positionOf) ?? (times === undefined ? body.missing('offsets') : []))
  for (const { place, time } of times ?? []) await instance.seekTo([place], time)
}

/** An empty list means all assigned partitions, as in Kafka's Java consumer. */
export function seekTo({ body, instance }: Call, logPlace: number): Promise<void> {
  const places = placesIn(body)
  return instance.seekTo(places.length === 0 ? instance.partitions : places, logPlace)
}

function checkReadable({ caller, session }: HttpRequest, places: readonly TopicPartition[]): Promise<void> {
  for (const { topic } of places) caller.require(permissions.topic.read, topic)
  return checkPlaces(session, places)
}

const placesIn = (body: Fields): TopicPartition[] =>
  body.objects('partitions')?.map(placeOf) ?? body.missing('partitions')

const placeOf = (item: Fields): TopicPartition => ({
  topic: item.name('topic') ?? item.missing('topic'),
  partition: item.integer('partition') ?? item.missing('partition')
})

const positionOf = (item: Fields): FetchPosition => ({
  ...placeOf(item),
  offset: item.long('offset') ?? item.missing('offset')
})
