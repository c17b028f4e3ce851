import { type Caller, type HttpNode, permissions, topicConfigOf } from '@gregor/http'
import type { JobDefinition } from '@gregor/jobs'
import type { CallHandlers } from '@gregor/runtime/children'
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
