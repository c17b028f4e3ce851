import { err, ok, type Result } from '@gregor/base'
import { forwardingOf, isReadOnly, type TopicImage } from '@gregor/metadata'
import { errorInfo } from '@gregor/protocol'
import type { Refusal } from '../core/acknowledgements.ts'
import type { SharePorts } from '../ports.ts'

export interface Obstacle {
  readonly problem: string
  /**
   * If true, dead-letter writes wait until the problem clears. If false, an operator must fix the problem. Until then,
   * dead letters are dropped so that the group does not stall (KIP-1191).
   */
  readonly isTransient: boolean
}

const lasting = (problem: string): Result<never, Obstacle> => err({ problem, isTransient: false })

export const obstacleOf = (what: string, { errorCode, errorMessage }: Refusal): Obstacle => ({
  problem: `${what}: ${errorMessage}`,
  isTransient: errorInfo(errorCode).retriable
})

/** Returns the dead-letter topic if share groups may write to it. Creates it if the broker's settings allow that. */
export async function findTarget(
  { metadata, settings, deadLetterTopics }: Pick<SharePorts, 'metadata' | 'settings' | 'deadLetterTopics'>,
  name: string
): Promise<Result<TopicImage, Obstacle>> {
  const prefix = settings()['errors.deadletterqueue.topic.name.prefix']
  if (!name.startsWith(prefix)) {
    return lasting(`${name} does not start with "${prefix}". Change the group's errors.deadletterqueue.topic.name`)
  }
  if (metadata.image.topicByName(name) === undefined) {
    if (!settings()['errors.deadletterqueue.auto.create.topics.enable']) {
      return lasting(
        `${name} does not exist. Create it: gregor topics create ${name} --config errors.deadletterqueue.group.enable=true`
      )
    }
    const refusal = await deadLetterTopics.create(name)
    // The usual cause is too few brokers for the replication factor. The error clears when the missing broker returns.
    if (refusal !== undefined) return err({ ...obstacleOf(`${name} cannot be created`, refusal), isTransient: true })
  }
  const topic = metadata.image.topicByName(name)
  if (topic === undefined) return err({ problem: `${name} is being created`, isTransient: true })
  if (isReadOnly(metadata.image.mirrors.get(topic.id)) && forwardingOf(metadata.image, topic.id) === undefined)
    return err({ problem: `${name} is a read-only mirror. Promote it or fail it over`, isTransient: true })
  if (deadLetterTopics.configOf(name)['errors.deadletterqueue.group.enable']) return ok(topic)
  return lasting(`${name} does not accept dead letters. Set its config errors.deadletterqueue.group.enable=true`)
}
