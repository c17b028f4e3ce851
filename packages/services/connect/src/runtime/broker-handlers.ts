import { err, ok } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { type Caller, HttpError, type HttpNode, permissions, topicConfigOf } from '@gregor/http'
import type { JobDefinition } from '@gregor/jobs'
import { forwardingOf, isInternalTopic, isReadOnly, superUsersOf, takeoversOf } from '@gregor/metadata'
import { problemOfField, readRulesOf, registryOf } from '@gregor/registry'
import type { CallHandlers } from '@gregor/runtime/children'
import type { RegistryCalls } from '../converters/registry/calls.ts'
import type { SchemaQuestion, TopicLimits } from './calls.ts'

/**
 * Returns the broker-side handlers for a task's calls. The broker provides a topic's limits, because an owner with
 * Write permission may lack DescribeConfigs.
 */
export const runtimeHandlers = (node: HttpNode, owner: Caller, job: Pick<JobDefinition, 'name'>): CallHandlers => ({
  'connect.logSkipped': (text: string) => node.logger.warn({ job: job.name }, `a connector skipped a record. ${text}`),
  'connect.topicLimits': ({ topic }: { readonly topic: string }): TopicLimits => {
    owner.require(permissions.topic.describe, topic)
    const config = topicConfigOf(node, topic)
    const hasOwnLimit = node.metadata.image.configOverrides(ConfigResourceType.topic, topic).has('max.message.bytes')
    const isCompacted = config['cleanup.policy'].includes('compact')
    const validated = (['key', 'value'] as const).filter((field) => config[`confluent.${field}.schema.validation`])
    return {
      bytesMax: config['max.message.bytes'],
      requestBytesMax: node.config.values['socket.request.max.bytes'],
      isCompacted,
      deleteRetentionMs: isCompacted ? config['delete.retention.ms'] : undefined,
      isAdjustable: !hasOwnLimit && owner.may(permissions.topic.alterConfigs, topic),
      validated: validated.length > 0 ? validated : undefined,
      timestampMs:
        config['message.timestamp.type'] === 'CreateTime'
          ? [config['message.timestamp.before.max.ms'], config['message.timestamp.after.max.ms']]
          : undefined,
      refusal: refusalOf(node, owner, topic)
    }
  },
  'connect.takeovers': ({ topic }: { readonly topic: string }) => {
    owner.require(permissions.topic.describe, topic)
    return takeoversOf(node.metadata.image, topic)
  },
  'connect.schemaProblem': async ({ topic, field, head }: SchemaQuestion): Promise<string | null> => {
    owner.require(permissions.topic.write, topic)
    const strategy = topicConfigOf(node, topic)[`confluent.${field}.subject.name.strategy`]
    return (await problemOfField(registryOf(node), { topic, field, strategy }, Buffer.from(head, 'hex'))) ?? null
  }
})

function refusalOf(node: HttpNode, owner: Caller, topic: string): string | undefined {
  const { image } = node.metadata
  const lacking = owner.lacks(permissions.topic.write, topic)
  if (lacking) return `${owner.principal} needs the permission ${lacking}. Grant it with \`gregor acls add\`.`
  if (isInternalTopic(topic)) return `Topic ${topic} is internal. Choose another topic.`
  const isSuperUser = superUsersOf(node.config.values['super.users']).has(owner.principal)
  if (topicConfigOf(node, topic)['gregor.protected'] && !isSuperUser)
    return `Topic ${topic} is protected, so only super.users can write to it. Set its config gregor.protected to false.`
  const id = image.topicByName(topic)?.id
  return id !== undefined && isReadOnly(image.mirrors.get(id)) && !forwardingOf(image, id)
    ? `Topic ${topic} is a read-only mirror. Promote it, or choose another topic.`
    : undefined
}

/** Returns the broker's side of `RegistryCalls`. `caller` is the connector's owner. */
export function registryHandlers(
  node: HttpNode,
  caller: Caller,
  skipsDefaultLevel: boolean
): Pick<RegistryCalls, keyof RegistryCalls> {
  return {
    async 'connect.schema'({ tag, topic }) {
      const schema = await registryOf(node).schemaInTopic(caller, tag, topic)
      if (schema === undefined) return ok(null)
      if (!readRulesOf(schema).transformPayload) return ok(schema.source)
      return err(`it was encrypted or transformed by a rule of schema ${schema.id}`)
    },
    async 'connect.versions'({ subject, schemaType }) {
      const versions = await registryOf(node).history(caller, subject)
      return versions.filter((version) => version.schemaType === schemaType).map(({ source }) => source.text)
    },
    async 'connect.schemaId'({ subject, normalize, mayRegister, ...schema }) {
      const registry = registryOf(node)
      const failure = `Cannot ${mayRegister ? 'register' : 'find'} the schema under the subject ${subject}`
      try {
        const options = { normalize, skipsDefaultLevel }
        const found = await registry[mayRegister ? 'register' : 'lookUp'](caller, subject, schema, options)
        return registry.whyNotWritable(found, [subject]) ?? found.id
      } catch (error) {
        if (!(error instanceof HttpError)) throw error
        if (error.status >= 500) throw new Error(`${failure}: ${error.message}`, { cause: error })
        const advice = error.status === 409 ? " To accept the new schema, set the subject's compatibility to NONE." : ''
        return `${failure}: ${error.message}${advice}`
      }
    }
  }
}
