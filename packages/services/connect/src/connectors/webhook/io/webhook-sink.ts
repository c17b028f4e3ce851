import type { Session } from '@gregor/admin'
import { applyConfigs } from '@gregor/admin/configs'
import { setUpQueue } from '@gregor/admin/queues'
import { asError } from '@gregor/base'
import { ShareConsumer } from '@gregor/client'
import type { ConnectorContext, Problem, QueueSink, QueueSinkContext } from '../../../kit/index.ts'
import { Sender } from '../sender.ts'
import { Worker } from '../worker.ts'
import { Receiver } from './receiver.ts'

/**
 * A delivery attempt is used up only when a record's lock is lost, for example when the task restarts. This is the
 * highest limit that brokers allow by default.
 */
const DELIVERY_ATTEMPTS = 10_000
/**
 * After a leader change, a record held by a dead worker is redelivered after this time. This is the shortest lock
 * duration that brokers allow by default.
 */
const LOCK_MS = 15_000

export const webhookSink: QueueSink = { validate, consume }

/** Only opens a connection, because the receiver would treat a test request as an event. */
async function validate(context: ConnectorContext): Promise<Problem[]> {
  try {
    const socket = await new Receiver(context).connect()
    socket.destroy()
    return []
  } catch (error) {
    return [{ key: 'webhook.url', message: `Cannot connect to the receiver: ${asError(error).message}` }]
  }
}

async function consume(context: QueueSinkContext): Promise<void> {
  const { kafka, groupId: group, config } = context
  const topics = config.list('topics')
  // Check that the topics exist first, because `setUpQueue` would create a topic whose name is misspelled.
  for (const topic of topics) await kafka.cluster.topic(topic)
  const replicationFactor = config.number('errors.deadletterqueue.topic.replication.factor')
  await setUpQueue.run(kafka as Session, {
    topics,
    group,
    order: 'key',
    tries: DELIVERY_ATTEMPTS,
    lockMs: LOCK_MS,
    deadLetters: config.optional('errors.deadletterqueue.topic.name') || `dlq.${group}`,
    ...(replicationFactor > 0 && { replicationFactor })
  })
  const stopAtLoss = { set: { 'share.skip.deleted.records': 'false' }, unset: [] }
  await applyConfigs(kafka as Session, { kind: 'group', name: group }, stopAtLoss)
  const queue = new ShareConsumer(kafka, { group, topics, everyPartition: true, newLeaderWaitMs: () => LOCK_MS })
  await queue.join()
  const receiver = new Receiver(context)
  try {
    await new Worker(context, queue, new Sender(context, receiver.post)).run()
  } finally {
    receiver.close()
    await queue.close()
  }
}
