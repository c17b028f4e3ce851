import type { Session } from '@gregor/admin'
import { alterTopic } from '@gregor/admin/topics'
import { retry } from '@gregor/client'
import { type HttpNode, topicConfigOf } from '@gregor/http'
import { asBroker } from '@gregor/runtime'
import { type QueryConfig, rejectedTopicOf } from '../../continuous/query-config.ts'
import { INHERITED_KEYS, inheritedSettings, type Safety, type Settings } from '../../continuous/statements/inherited.ts'

/** Returns the cluster's defaults if the topic does not exist. It does not check permissions. */
export function safetyOf(node: HttpNode, name: string): Safety {
  const { image } = node.metadata
  const topic = image.topicByName(name)
  const values = topicConfigOf(node, name)
  // While a partition is moved, it has both its old and its new replicas.
  const counts = topic?.partitions.map(
    ({ partition, replicas }) => (image.reassignments.get(topic.id)?.get(partition)?.target ?? replicas).length
  )
  return {
    replicas:
      counts?.reduce((most, count) => Math.max(most, count)) ?? node.config.values['default.replication.factor'],
    partitions: counts?.length ?? 0,
    configs: Object.fromEntries(INHERITED_KEYS.map((key) => [key, values[key]])) as Safety['configs']
  }
}

/** A query that has lost its state cannot continue, so the state is as safe as the inputs and the output. */
export function stateSettings(node: HttpNode, name: string, { tables }: QueryConfig): Settings {
  const topics = [name, ...tables.map(({ topic }) => topic)].filter((topic) => node.metadata.image.topicByName(topic))
  const inputs = topics.map((topic) => ({ ...safetyOf(node, topic), isSource: false }))
  return inheritedSettings(
    { defaults: { ...safetyOf(node, ''), replicas: 1 }, inputs },
    { isCompacted: true, partitions: 1 }
  )
}

/**
 * Lets only those read a query's rejected records who may read its inputs. Earlier inputs stay in the list, because their
 * records are still in the topic.
 */
export async function guardRejected(node: HttpNode, name: string, inputs: readonly string[]): Promise<void> {
  const topic = rejectedTopicOf(name)
  const requiredFor = (one: string): readonly string[] => topicConfigOf(node, one)['gregor.read.requires']
  const required = new Set([...requiredFor(topic), ...inputs, ...inputs.flatMap(requiredFor)])
  if (required.size === requiredFor(topic).length) return
  const config = { 'gregor.read.requires': [...required].join() }
  const alter = (session: Session) => retry(session, () => alterTopic.run(session, { topic, config }))
  await asBroker(node, alter, { signal: node.stopping })
}
