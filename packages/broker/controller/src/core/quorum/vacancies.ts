import type { BrokerId } from '@gregor/base'
import { type ConfigRecord, kinds, type MetadataImage } from '@gregor/metadata'

type Image = Pick<MetadataImage, 'vacancies' | 'quorumMembers'>

const isVoter = (image: Image, nodeId: BrokerId): boolean => image.quorumMembers.get(nodeId)?.voter === true

/** Whether this voter's broker was unregistered and the voter has not been replaced yet. */
export function leavesVacancy(image: Image, nodeId: BrokerId): boolean {
  return image.vacancies.get(nodeId) !== undefined
}

/** Unregistering a voter's broker leaves a vacancy. A node with the controller role then fills it. */
export function vacancies(image: Image): BrokerId[] {
  return image.vacancies.entries().flatMap(([id]) => (isVoter(image, id) ? [] : [id]))
}

/**
 * Records that a voter needs a replacement because its broker was unregistered. If the number of voters is even, the
 * voter has already been replaced.
 */
export function openVacancy(image: Image, nodeId: BrokerId): ConfigRecord[] {
  if (!isVoter(image, nodeId)) return []
  const voters = [...image.quorumMembers.values()].filter(({ voter }) => voter)
  return (voters.length + vacancies(image).length) % 2 === 1 ? [kinds.vacancies.record(nodeId, true)] : []
}

/** Cancels the replacement of a voter whose broker registers again before the voter has been removed. */
export function cancelVacancy(image: Image, nodeId: BrokerId): ConfigRecord[] {
  return leavesVacancy(image, nodeId) && isVoter(image, nodeId) ? [kinds.vacancies.record(nodeId, undefined)] : []
}
