import { BrokerId } from '@gregor/base'
import type { ConfigRecord, MetadataImage } from '@gregor/metadata'

/**
 * Unregistering a voter's broker leaves a vacancy. A node with the controller role then fills it. Vacancies are stored
 * as configs of a resource type that earlier versions preserve but ignore. The keys are the ids of the removed voters.
 */
const RESOURCE_TYPE = 1_022

type Image = Pick<MetadataImage, 'configOverrides' | 'quorumMembers'>

function record(nodeId: BrokerId, value: string | undefined): ConfigRecord {
  return { type: 'config', resourceType: RESOURCE_TYPE, resourceName: '', key: String(nodeId), value }
}

const isVoter = (image: Image, nodeId: BrokerId): boolean => image.quorumMembers.get(nodeId)?.voter === true

/** Whether this voter's broker was unregistered and the voter has not been replaced yet. */
export function leavesVacancy(image: Image, nodeId: BrokerId): boolean {
  return image.configOverrides(RESOURCE_TYPE, '').has(String(nodeId))
}

export function vacancies(image: Image): BrokerId[] {
  const ids = Array.from(image.configOverrides(RESOURCE_TYPE, '').keys(), (key) => BrokerId(Number(key)))
  return ids.filter((id) => !isVoter(image, id))
}

/**
 * Records that a voter needs a replacement because its broker was unregistered. If the number of voters is even, the
 * voter has already been replaced.
 */
export function openVacancy(image: Image, nodeId: BrokerId): ConfigRecord[] {
  if (!isVoter(image, nodeId)) return []
  const voters = [...image.quorumMembers.values()].filter(({ voter }) => voter)
  return (voters.length + vacancies(image).length) % 2 === 1 ? [record(nodeId, 'vacant')] : []
}

/** Cancels the replacement of a voter whose broker registers again before the voter has been removed. */
export function cancelVacancy(image: Image, nodeId: BrokerId): ConfigRecord[] {
  return leavesVacancy(image, nodeId) && isVoter(image, nodeId) ? [filledVacancy(nodeId)] : []
}

export function filledVacancy(removed: BrokerId): ConfigRecord {
  return record(removed, undefined)
}
