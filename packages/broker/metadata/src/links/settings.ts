import { createHash } from 'node:crypto'
import type { ConfigRecord } from '../config-record.ts'
import { kinds } from '../kinds/table.ts'
import type { MetadataImage } from '../types.ts'
import type { Setting } from './types.ts'

/** The `gregor.version` level that copied settings require. An older controller does not know the request. */
export const SETTINGS_LEVEL = 7

export type SettingId = Omit<Setting, 'value'>

export const isQuota = ({ resourceType }: SettingId): boolean => resourceType === kinds.quotas.type
export const isCredential = ({ resourceType }: SettingId): boolean => resourceType === kinds.scramCredentials.type

export const settingText = ({ resourceType, resourceName, key }: SettingId): string =>
  JSON.stringify([resourceType, resourceName, key])

export const storedSetting = (image: MetadataImage, { resourceType, resourceName, key }: SettingId) =>
  image.configOverrides(resourceType, resourceName).get(key)

const digestOf = (value: string): string => createHash('sha256').update(value).digest('base64url').slice(0, 22)
const resourceText = ({ resourceType, resourceName }: Omit<SettingId, 'key'>): string =>
  `${resourceType} ${resourceName}`

/** The record which notes that the link has stored the value, or has removed it. */
export const ownerRecord = (link: string, setting: Setting): ConfigRecord =>
  kinds.settingOwners.record(
    resourceText(setting),
    setting.key,
    setting.value === undefined ? undefined : { link, digest: digestOf(setting.value) }
  )

/** Returns the settings that the link has stored, in one resource or in all. An operator may have changed them since. */
export function settingsStoredBy(image: MetadataImage, link: string, resource?: Omit<SettingId, 'key'>): SettingId[] {
  const entries = resource ? image.settingOwners.entries(resourceText(resource)) : image.settingOwners.entries()
  return entries.flatMap(([text, key, owner]) => {
    const space = text.indexOf(' ')
    return owner.link === link
      ? { resourceType: Number(text.slice(0, space)), resourceName: text.slice(space + 1), key }
      : []
  })
}

/** Returns the records that leave those settings to the operator. */
export const releasedSettings = (
  image: MetadataImage,
  link: string,
  resource?: Omit<SettingId, 'key'>
): ConfigRecord[] => settingsStoredBy(image, link, resource).map((id) => ownerRecord(link, { ...id, value: undefined }))

/**
 * Whether the link must leave a setting alone, because an operator or another link has given it its value. A user with
 * one such credential is this cluster's own, so the link adds no other credential to it either.
 */
export function isForeignSetting(image: MetadataImage, link: string, id: SettingId): boolean {
  const values = image.configOverrides(id.resourceType, id.resourceName)
  const keys = isCredential(id) ? [...values.keys()] : [id.key]
  return keys.some((key) => {
    const [value, owner] = [values.get(key), image.settingOwners.get(resourceText(id), key)]
    return value !== undefined && (owner?.link !== link || owner.digest !== digestOf(value))
  })
}

/** Returns the changes that make the settings in `stored`, which the link has stored earlier, equal to `wanted`. */
export function settingChanges(
  image: MetadataImage,
  link: string,
  { wanted, stored }: { readonly wanted: readonly Setting[]; readonly stored: readonly SettingId[] }
): Setting[] {
  const free = wanted.filter((setting) => !isForeignSetting(image, link, setting))
  const kept = new Set(free.map(settingText))
  return [
    ...free.filter((setting) => storedSetting(image, setting) !== setting.value),
    // If an operator has changed the value, the controller only forgets that the link has stored it.
    ...stored.filter((id) => !kept.has(settingText(id))).map((id) => ({ ...id, value: undefined }))
  ]
}
