import { err, ok } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { type Caller, HttpError, type HttpNode, permissions, topicConfigOf } from '@gregor/http'
import type { JobDefinition } from '@gregor/jobs'
import { readRulesOf, registryOf } from '@gregor/registry'
import type { CallHandlers } from '@gregor/runtime/children'
import type { RegistryCalls } from '../converters/registry/calls.ts'
import type { TopicLimits } from './calls.ts'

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
    const lacking = owner.lacks(permissions.topic.write, topic)
    return {
      bytesMax: config['max.message.bytes'],
      requestBytesMax: node.config.values['socket.request.max.bytes'],
      isCompacted: config['cleanup.policy'].includes('compact'),
      isAdjustable: !hasOwnLimit && owner.may(permissions.topic.alterConfigs, topic),
      refusal: lacking && `${owner.principal} needs the permission ${lacking}. Grant it with \`gregor acls add\`.`
    }
  }
})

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
