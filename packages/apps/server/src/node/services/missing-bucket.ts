import { NO_BROKER, type Scheduler, type Timer } from '@gregor/base'
import type { ControllerNode } from '@gregor/controller'
import { isTieredTopic, type MetadataImage } from '@gregor/metadata'
import type { NodeConfig } from '../../config/node-config.ts'

/** How long to wait for a controller-only node to catch up with the metadata. */
const CATCH_UP_MS = 2000
const POLL_MS = 250

/** Returns an error if the current metadata contains tiered topics but the node has no bucket. */
export function missingBucketError(image: MetadataImage, { values }: NodeConfig): Error | undefined {
  if (values['remote.log.storage.system.enable']) return undefined
  const topic = [...image.topics.values()].find(({ name }) => isTieredTopic(image, name))
  if (topic === undefined) return undefined
  return new Error(
    `topic ${topic.name} keeps records in a bucket, but this node has no bucket configured. Add remote.log.storage.system.enable=true and the other nodes' gregor.tier.* settings to its config`
  )
}

/**
 * Checks that a controller-only node has a bucket configured if it needs one. Such a node does not register, so the
 * check must wait for metadata.
 */
export function checkBucketOfController(
  controller: Pick<ControllerNode, 'image' | 'leaderId'>,
  options: { readonly config: NodeConfig; readonly scheduler: Scheduler; readonly onFailure: (error: Error) => void }
): Timer {
  const { config, scheduler, onFailure } = options
  let hadLeader = false
  const check = (): void => {
    if (hadLeader) {
      const error = missingBucketError(controller.image, config)
      return error && onFailure(error)
    }
    hadLeader = controller.leaderId !== NO_BROKER
    timer = scheduler.after(hadLeader ? CATCH_UP_MS : POLL_MS, check)
  }
  let timer = scheduler.after(POLL_MS, check)
  return { cancel: () => timer.cancel() }
}
