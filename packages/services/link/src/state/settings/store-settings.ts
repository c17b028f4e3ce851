import { type Setting, SETTINGS_LEVEL } from '@gregor/metadata'
import type { LinkPorts } from '../../ports.ts'
import { raiseLevel } from '../raise-level.ts'

export type SettingPorts = Pick<LinkPorts, 'image' | 'local' | 'change' | 'nodeId'>

export const UPGRADE_FIRST = 'The link copies them when all nodes of this cluster have been upgraded.'

/** Returns false, and stores nothing, if a node of this cluster is too old. */
export async function storeSettings(ports: SettingPorts, link: string, settings: readonly Setting[]): Promise<boolean> {
  if (settings.length === 0) return true
  if (!(await raiseLevel(ports, SETTINGS_LEVEL))) return false
  await ports.change({ kind: 'copy-settings', link, settings })
  return true
}
