import { alterTopic, createTopic, deleteTopics, trimTopic } from '@gregor/admin/topics'
import { ConfigResourceType } from '@gregor/config'
import { type Answer, HttpError, type HttpRequest, noContent, rights } from '@gregor/http'
import { Fields } from '../fields.ts'
import { topicOf } from './topic-of.ts'

export async function create(request: HttpRequest): Promise<Answer> {
  const fields = await Fields.of(request)
  await createTopic.run(request.session, {
    topic: fields.text('name'),
    ...(fields.has('partitions') && { partitions: fields.integer('partitions', { min: 1 }) }),
    ...(fields.has('replicas') && { replicationFactor: fields.integer('replicas', { min: 1, max: 2 ** 15 - 1 }) }),
    config: Object.fromEntries(fields.objects('configs').map((config) => [config.text('key'), config.text('value')]))
  })
  return noContent
}

export async function grow(request: HttpRequest): Promise<Answer> {
  const { name, partitions: before } = topicOf(request, rights.topic.alter)
  const partitions = (await Fields.of(request)).integer('partitions', { min: before.length + 1 })
  const details = `from ${before.length} to ${partitions} partitions`
  await alterTopic(request.session, name, { partitions })
  request.caller.changed({ operation: 'CreatePartitions', resource: `topic ${name}`, details })
  return noContent
}

export async function remove(request: HttpRequest): Promise<Answer> {
  const { name, partitions } = topicOf(request, rights.topic.delete)
  const configs = request.node.metadata.image.configOverrides(ConfigResourceType.topic, name)
  const details = `had ${JSON.stringify({ partitions: partitions.length, configs: Object.fromEntries(configs) })}`
  await deleteTopics(request.session, [name])
  request.caller.changed({ operation: 'DeleteTopics', resource: `topic ${name}`, details })
  return noContent
}

/** Without `before`, all records go. */
export async function trim(request: HttpRequest): Promise<Answer> {
  const { name } = topicOf(request, rights.topic.delete)
  const fields = await Fields.of(request)
  if (fields.has('before') && !fields.has('partition')) throw new HttpError(400, 'An offset needs its partition.')
  await trimTopic(request.session, name, {
    before: fields.has('before') ? fields.offset('before') : 'latest',
    ...(fields.has('partition') && { partition: fields.integer('partition') })
  })
  return noContent
}
