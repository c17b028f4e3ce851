import { groupBy, ok } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import {
  isCredential,
  isForeignSetting,
  isReadOnly,
  type Link,
  type MetadataRecord,
  ownerRecord,
  scramMechanismsOf,
  type Setting,
  type SettingId,
  settingsStoredBy
} from '@gregor/metadata'
import { scramSecretRecords, tokenRemovals } from '../admin/alter-user-scram-credentials.ts'
import { configChange, kindOf } from '../admin/config-resources.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'

/** Stores and removes the settings that are the link's to change. An operator may have set one a moment ago. */
export function copySettings(
  state: ControllerState,
  link: Link,
  settings: readonly Setting[],
  context: OperationContext
): Consequences {
  const { image } = state
  // The request may come from a broker that has not yet seen the promotion.
  if (link.state === 'ended') return ok([])
  const records: MetadataRecord[] = []
  for (const all of groupBy(settings, (one) => `${one.resourceType} ${one.resourceName}`).values()) {
    const resource = all[0]!
    const isTopic = resource.resourceType === ConfigResourceType.topic
    if (isTopic && !isMirrorOf(state, link, resource.resourceName)) continue
    const own = all.filter((setting) => !isForeignSetting(image, link.name, setting))
    const changed = isTopic ? topicRecords(state, resource, own) : ok(plainRecords(state, resource, own))
    if (!changed.ok) return changed
    const lost = settingsStoredBy(image, link.name, resource).filter((id) => isForeignSetting(image, link.name, id))
    records.push(
      ...own.map((setting) => ownerRecord(link.name, setting)),
      ...changed.value,
      ...lost.map((id) => ownerRecord(link.name, { ...id, value: undefined }))
    )
  }
  const addsUser = settings.some((setting) => isCredential(setting) && setting.value !== undefined)
  return ok(addsUser ? [...scramSecretRecords(state, context), ...records] : records)
}

function isMirrorOf({ image }: ControllerState, link: Link, name: string): boolean {
  const topic = image.topicByName(name)
  const mirror = topic && image.mirrors.get(topic.id)
  return isReadOnly(mirror) && mirror.link === link.name
}

function topicRecords(state: ControllerState, topic: SettingId, settings: readonly Setting[]): Consequences {
  const kind = kindOf(state, topic)
  if (!kind.ok) return kind
  const after = new Map(state.image.configOverrides(topic.resourceType, topic.resourceName))
  for (const { key, value } of settings)
    if (value === undefined) after.delete(key)
    else after.set(key, value)
  const changed = configChange(state, topic, { kind: kind.value, after })
  return changed.ok ? ok(changed.value.records) : changed
}

function plainRecords(state: ControllerState, resource: SettingId, settings: readonly Setting[]): MetadataRecord[] {
  const records = settings.map((setting): MetadataRecord => ({ ...setting, value: setting.value, type: 'config' }))
  const user = resource.resourceName
  const removesUser =
    isCredential(resource) &&
    settings.length > 0 &&
    settings.every(({ value }) => value === undefined) &&
    scramMechanismsOf(state.image, user).every((mechanism) => settings.some(({ key }) => key === mechanism))
  return removesUser ? [...records, ...tokenRemovals(state, user)] : records
}
