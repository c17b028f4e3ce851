import {
  aclVersion,
  CUTS_LEVEL,
  isHostRange,
  featureRecord,
  features,
  finalizedLevel,
  gregorVersion,
  LINK_LEVEL,
  type MetadataRecord,
  shareLimitsVersion
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  FeatureUpdateKey,
  UpdateFeaturesRequest,
  UpdateFeaturesResponseInput
} from '@gregor/protocol/messages/update-features'
import { findBlocker, whyLevelIsFinal } from '../feature-levels.ts'
import { whyJobsLevelIsFixed } from '../job-topics.ts'
import { whatNeedsLinks } from '../links/link-rules.ts'
import type { Outcome } from '../outcome.ts'
import { SITES_LEVEL, whatNeedsSites } from '../sites/site-configs.ts'
import type { ControllerState } from '../state.ts'
import { LEFT_OUT_LEVEL, TIER_LEVEL, whatNeedsLeftOut, whatNeedsTier } from '../tier/tier-configs.ts'
import { DECLARED_TABLES_LEVEL, whatNeedsDeclaredTables } from './declared-tables.ts'
import { whatNeedsShareLimits } from './share-limits.ts'

/** Kafka's FeatureUpdate.UpgradeType codes. */
const UpgradeType = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const

/** UpdateFeatures (57): raises and lowers feature levels, atomically for the entire request (KIP-584). */
export function updateFeatures(
  state: ControllerState,
  { featureUpdates, validateOnly }: UpdateFeaturesRequest
): Outcome<UpdateFeaturesResponseInput> {
  const records: MetadataRecord[] = []
  // Report an unknown feature before any other error.
  for (const update of [...featureUpdates.filter(isUnknown), ...featureUpdates]) {
    const change = changeOf(state, update)
    if (typeof change !== 'string') {
      records.push(...change)
      continue
    }
    const { feature, maxVersionLevel } = update
    const advice = isUnknown(update) || isExceeded(state, update) ? adviceOn(state, featureUpdates) : ''
    const errorMessage = `The update failed for all features since the following feature had an error: Invalid update version ${maxVersionLevel} for feature ${feature}. ${change}${advice}`
    return { records: [], response: { errorCode: ErrorCode.INVALID_UPDATE_VERSION, errorMessage, results: [] } }
  }
  const results = featureUpdates.map(({ feature }) => ({ feature, errorCode: ErrorCode.NONE, errorMessage: 'NONE' }))
  const response = { errorCode: ErrorCode.NONE, errorMessage: null, results }
  return { records: validateOnly ? [] : records, response }
}

const isUnknown = ({ feature, maxVersionLevel }: FeatureUpdateKey): boolean =>
  maxVersionLevel > 0 && features.every(({ name }) => name !== feature)

/**
 * Whether an upgrade requests a lower level than the finalized one. This can happen with `--release-version`, because
 * the initial feature levels of a cluster come from different Kafka releases.
 */
function isExceeded(
  { image }: ControllerState,
  { feature: name, maxVersionLevel, upgradeType }: FeatureUpdateKey
): boolean {
  const feature = features.find((candidate) => candidate.name === name)
  return (
    feature !== undefined && upgradeType === UpgradeType.upgrade && maxVersionLevel < finalizedLevel(image, feature)
  )
}

/**
 * `kafka-features upgrade --release-version` requests all features of a release. If the request fails because of a
 * feature that is unknown or already at a higher level, the returned advice explains how to upgrade the others.
 */
function adviceOn(state: ControllerState, updates: readonly FeatureUpdateKey[]): string {
  const unknown = updates.filter(isUnknown).map(({ feature }) => feature)
  const others = updates.filter((update) => !isUnknown(update))
  if (others.length === 0 || updates.length === 1) return ''
  const options = others
    .filter(({ feature: name, maxVersionLevel }) => {
      const feature = features.find((candidate) => candidate.name === name)
      return feature !== undefined && finalizedLevel(state.image, feature) < maxVersionLevel
    })
    .map(({ feature, maxVersionLevel }) => `--feature ${feature}=${maxVersionLevel}`)
  const rest =
    options.length === 0
      ? 'All other features in the request are already at or above the requested versions: there is nothing to upgrade.'
      : `Upgrade the others with: ${options.join(' ')}`
  return unknown.length === 0 ? ` ${rest}` : ` This cluster has no ${unknown.join(' and no ')}. ${rest}`
}

/** Returns the records for one update, or an error message. */
function changeOf(state: ControllerState, update: FeatureUpdateKey): readonly MetadataRecord[] | string {
  const { feature: name, maxVersionLevel: level, upgradeType } = update
  if (upgradeType < UpgradeType.upgrade || upgradeType > UpgradeType.unsafeDowngrade) {
    return 'The controller does not support the given upgrade type.'
  }
  if (level < 0) return 'A feature version cannot be less than 0.'
  const feature = features.find((candidate) => candidate.name === name)
  const self = `Local controller ${state.config.values['node.id']}`
  if (feature === undefined) {
    return level === 0 ? `Feature ${name} not found.` : `${self} does not support this feature.`
  }
  const { minLevel, maxLevel, fixed } = feature
  if (level < minLevel || level > maxLevel) return `${self} only supports versions ${minLevel}-${maxLevel}`
  const present = finalizedLevel(state.image, feature)
  if (level === present) return []
  if (level < present && upgradeType === UpgradeType.upgrade) {
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade."
  }
  if (level > present && upgradeType !== UpgradeType.upgrade) return "Can't downgrade to a newer version."
  if (fixed === true) return `Can't downgrade the version of this feature: this cluster keeps it at ${present}.`
  const final = whyLevelIsFinal(state.image, feature)
  if (final !== undefined) return final
  if (feature === gregorVersion && level < 2 && state.image.reassignments.size > 0) {
    return 'Partition reassignments are in progress, and the target version does not support them. Wait for them to finish, or cancel them.'
  }
  const ofJobs = feature === gregorVersion ? whyJobsLevelIsFixed(state, level) : undefined
  if (ofJobs !== undefined) return ofJobs
  const needed = feature === gregorVersion && level < TIER_LEVEL ? whatNeedsTier(state) : undefined
  if (needed !== undefined) return needed
  const leftOut = feature === gregorVersion && level < LEFT_OUT_LEVEL ? whatNeedsLeftOut(state) : undefined
  if (leftOut !== undefined) return leftOut
  const declared =
    feature === gregorVersion && level < DECLARED_TABLES_LEVEL ? whatNeedsDeclaredTables(state) : undefined
  if (declared !== undefined) return declared
  if (feature === gregorVersion && level < CUTS_LEVEL && state.image.cuts.entries().length > 0)
    return `Link ${state.image.cuts.entries()[0]![0]} copies transactions, which the target version could tear in a failover. Delete the link first.`
  const linked = feature === gregorVersion && level < LINK_LEVEL ? whatNeedsLinks(state) : undefined
  if (linked !== undefined) return linked
  const ofSites = feature === gregorVersion && level < SITES_LEVEL ? whatNeedsSites(state) : undefined
  if (ofSites !== undefined) return ofSites
  if (feature === aclVersion && level === 0 && [...state.image.acls.values()].some(({ host }) => isHostRange(host))) {
    return 'There are ACLs for address ranges, which the target version would not enforce. Remove them first.'
  }
  const limited = feature === shareLimitsVersion && level === 0 ? whatNeedsShareLimits(state) : undefined
  if (limited !== undefined) return limited
  const blocker = findBlocker(state, feature, level)
  if (blocker === undefined) return [featureRecord(feature, level)]
  const { node, levels, remedy } = blocker
  const problem =
    levels === undefined ? 'is not running' : `only supports versions ${levels.minLevel}-${levels.maxLevel}`
  return `${node} ${problem}. ${remedy}`
}
