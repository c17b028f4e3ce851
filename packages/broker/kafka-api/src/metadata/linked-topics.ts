import type { Scheduler } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { LinkedTopics, MetadataSource } from '../ports.ts'
import { awaitImage, topicServes } from './await-image.ts'

export interface LinkedTopicPorts {
  readonly metadata: MetadataSource
  readonly scheduler: Scheduler
  readonly linkedTopics?: LinkedTopics | undefined
}

/** Whether a link may claim the names of new topics. If not, the code for links need not be loaded. */
export const hasForwardingLink = ({ metadata, linkedTopics }: LinkedTopicPorts): boolean =>
  linkedTopics !== undefined &&
  metadata.image.links.values().some(({ forwardsWrites, state }) => forwardsWrites && state !== 'ended')

/** Returns a result for each topic that only the source of a link may create. Success includes the topic's mirror. */
export async function createLinkedTopics(ports: LinkedTopicPorts, creation: Parameters<LinkedTopics>[0]) {
  const { timeoutMs, validateOnly } = creation
  const results = (await ports.linkedTopics?.(creation)) ?? []
  const isAwaited = validateOnly !== true && timeoutMs > 0
  const created = results.filter(({ errorCode }) => isAwaited && errorCode === ErrorCode.NONE)
  await awaitImage(ports, (image) => created.every(({ name }) => topicServes(image, name)), timeoutMs)
  const late = created
    .filter(({ name }) => ports.metadata.image.topicByName(name) === undefined)
    .map((result) => ({
      ...result,
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage: `Topic ${result.name} was created at the source of a link, but has no mirror yet. See gregor link status`
    }))
  return new Map([...results, ...late].map((result) => [result.name, result]))
}
