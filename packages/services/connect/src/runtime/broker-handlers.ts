import { err, ok } from '@gregor/base'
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
    return { bytesMax: config['max.message.bytes'], isCompacted: config['cleanup.policy'].includes('compact') }
  }
})

/** Returns the broker's side of `RegistryCalls`. `caller` is the connector's owner. */
export function registryHandlers(node: HttpNode, caller: Caller): Pick<RegistryCalls, keyof RegistryCalls> {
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
      const found = await registry[mayRegister ? 'register' : 'lookUp'](caller, subject, schema, { normalize }).catch(
        (error: unknown) => {
          throw error instanceof HttpError ? new Error(`${failure}: ${error.message}`) : error
        }
      )
      const reason = registry.whyNotWritable(found, [subject])
      if (reason !== undefined) throw new Error(reason)
      return found.id
    }
  }
}
