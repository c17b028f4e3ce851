import { isReadOnly, MIRROR_CONFIG, type MirrorDescription } from '@gregor/metadata/links'
import type { ConfigEntry } from '../configs/resources.ts'

/** Returns the link and the state of a read-only mirror. `MIRROR_CONFIG` must have been requested by name. */
export function mirrorIn(configs: readonly ConfigEntry[]): Pick<MirrorDescription, 'link' | 'state'> | undefined {
  const value = configs.find(({ name }) => name === MIRROR_CONFIG)?.value
  const mirror = value == null ? undefined : (JSON.parse(value) as MirrorDescription)
  return isReadOnly(mirror) ? { link: mirror.link, state: mirror.state } : undefined
}
