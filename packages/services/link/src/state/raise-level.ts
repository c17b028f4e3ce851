import { checked } from '@gregor/client'
import { finalizedLevel, gregorVersion } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import type { LinkPorts } from '../ports.ts'

const TIMEOUT_MS = 5000

/**
 * Raises `gregor.version` to at least `level`. Returns false if a node of this cluster is too old. An older controller
 * would not understand a link's newer requests, but it refuses this one.
 */
export async function raiseLevel(
  { image, local }: Pick<LinkPorts, 'image' | 'local'>,
  level: number
): Promise<boolean> {
  if (finalizedLevel(image, gregorVersion) >= level) return true
  const featureUpdates = [{ feature: gregorVersion.name, maxVersionLevel: level }]
  const request = { timeoutMs: TIMEOUT_MS, featureUpdates }
  const { errorCode, errorMessage } = await local.cluster.request(UpdateFeaturesApi, request)
  if (errorCode === ErrorCode.INVALID_UPDATE_VERSION) return false
  checked(errorCode, gregorVersion.name, errorMessage)
  return true
}
