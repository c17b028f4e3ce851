import { asError } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { type LinkPorts, Links } from '@gregor/link'
import type { LinkChange } from '@gregor/metadata'
import { ProtocolError } from '@gregor/protocol'
import type { LinkParts } from './node-links.ts'

/** How long a committed change may take to reach this broker's image. */
const APPLY_TIMEOUT_MS = 10_000
const APPLY_POLL_MS = 2

/** Connects links to a node. The daemon and the simulator differ only in how they reach the source. */
export async function startLinks(
  { controller, http, ...parts }: LinkParts,
  outside: Pick<LinkPorts, 'dialSource' | 'registries' | 'jobs'>
): Promise<Links> {
  const local = (await http()).self.openSession({ clientId: 'gregor-link' })
  const { image, client } = controller

  async function change(request: LinkChange): Promise<void> {
    const index = await client.changeLinks(request).catch((cause: unknown) => {
      const code = cause instanceof ProtocolError ? cause.code : undefined
      throw new KafkaError(asError(cause).message, { code, cause })
    })
    const deadlineMs = parts.clock.monotonicMs() + APPLY_TIMEOUT_MS
    while (image.appliedIndex < index) {
      if (parts.clock.monotonicMs() > deadlineMs || local.stopping.aborted)
        throw new KafkaError(`the change was committed, but broker ${parts.nodeId} has not received it yet`)
      await local.pause(APPLY_POLL_MS)
    }
  }

  return new Links({ ...parts, ...outside, image, local, change, call: local.call }, () => local.close())
}
