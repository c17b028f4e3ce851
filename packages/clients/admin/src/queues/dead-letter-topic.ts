import type { Cluster } from '@gregor/client'
import { brokerValues } from '../brokers/broker-values.ts'
import { type Finding, problem } from '../health/finding.ts'
import { findPartitions, settingsOf, takesDeadLettersKey } from './queue.ts'
import { ShareLevel, shareLevelOf } from './share-level.ts'

const prefixKey = 'errors.deadletterqueue.topic.name.prefix'
const createsKey = 'errors.deadletterqueue.auto.create.topics.enable'

/** Returns the brokers' rules for dead-letter topics (KIP-1191). `prefix` is undefined if it cannot be read. */
export async function deadLetterRules(
  cluster: Cluster
): Promise<{ readonly prefix: string | undefined; readonly createsTopics: boolean }> {
  const [broker = -1] = (await cluster.brokers()).keys()
  const values = await brokerValues(cluster, broker, [prefixKey, createsKey])
  return { prefix: values.get(prefixKey), createsTopics: values.get(createsKey) === 'true' }
}

/** Explains why the configs prevent writes to a group's dead-letter topic. Returns undefined if they allow writes. */
export async function deadLetterFault(cluster: Cluster, group: string, topic: string): Promise<Finding | undefined> {
  const lost = (why: string, todo: string): Finding => problem(`group ${group} drops its dead letters: ${why}`, todo)
  if ((await shareLevelOf(cluster)) < ShareLevel.deadLetters)
    return lost('share.version is below 2', 'run `gregor queue enable`')
  const { prefix = '', createsTopics } = await deadLetterRules(cluster)
  if (!topic.startsWith(prefix))
    return lost(
      `the topic name ${topic} does not start with ${prefix}`,
      'choose another with `gregor queue setup --dead-letters TOPIC`'
    )
  if ((await findPartitions(cluster, topic)) === undefined) {
    if (createsTopics) return undefined
    return lost(`topic ${topic} does not exist`, `run \`gregor topics create ${topic} -c ${takesDeadLettersKey}=true\``)
  }
  const settings = await settingsOf(cluster, { kind: 'topic', name: topic })
  if (settings.get(takesDeadLettersKey)?.value === 'true') return undefined
  const todo = `run \`gregor configs set topic ${topic} ${takesDeadLettersKey}=true\``
  return lost(`topic ${topic} does not accept dead letters`, todo)
}
