import { checked } from '@gregor/client'
import { finalizedLevel, gregorVersion, type Setting, SETTINGS_LEVEL } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import type { LinkPorts } from '../../ports.ts'

export type SettingPorts = Pick<LinkPorts, 'image' | 'local' | 'change' | 'nodeId'>

export const UPGRADE_FIRST = 'The link copies them when all nodes of this cluster have been upgraded.'

/** Returns false, and stores nothing, if a node of this cluster is too old. */
export async function storeSettings(ports: SettingPorts, link: string, settings: readonly Setting[]): Promise<boolean> {
  if (settings.length === 0) return true
  if (finalizedLevel(ports.image, gregorVersion) < SETTINGS_LEVEL) {
    // Unlike the link's own request, this one is understood by an older controller.
    const featureUpdates = [{ feature: gregorVersion.name, maxVersionLevel: SETTINGS_LEVEL }]
    const { errorCode, errorMessage } = await ports.local.cluster.request(UpdateFeaturesApi, { featureUpdates })
    if (errorCode === ErrorCode.INVALID_UPDATE_VERSION) return false
    checked(errorCode, gregorVersion.name, errorMessage)
  }
  await ports.change({ kind: 'copy-settings', link, settings })
  return true
}
