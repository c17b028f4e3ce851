import { isImport } from './config.ts'
import {
  type Contract,
  contractDigest,
  isSameContract,
  mergeContracts,
  namedVersion,
  propertiesOf,
  withVersion
} from './contract.ts'
import type { Decision } from './decision.ts'
import { errors } from './errors.ts'
import { INT32_MAX } from './fields.ts'
import { effectiveConfig, effectiveMode, requireWritable } from './queries.ts'
import { type Entry, versionEntry } from './records.ts'
import { type Placed, referencesText, targetOf } from './references.ts'
import { type Draft, guidOf, isLive, type Version } from './schema.ts'
import type { RegistryState } from './state.ts'
import { contextOf } from './subject.ts'

/** The rules for registering a schema. The caller parses the schemas and decides which texts are equivalent. */

export type Proposal = Draft & Placed

export function checkMode(state: RegistryState, { subject, id }: Proposal): void {
  requireWritable(state, subject)
  const mode = effectiveMode(state, subject)
  if (isImport(mode) && id === undefined) {
    throw errors.notPermitted(`Subject ${subject} is in mode ${mode}. Send an id, or set the mode to READWRITE.`)
  }
  if (!isImport(mode) && id !== undefined) {
    throw errors.notPermitted(`Subject ${subject} is not in import mode. Omit the id, or set the mode to IMPORT.`)
  }
}

/** If a proposal contains only metadata or rules, it reuses the latest schema. */
export function withSchema(state: RegistryState, proposal: Proposal): Proposal {
  if (proposal.schema.trim() !== '') return proposal
  const latest = state.versionsOf(proposal.subject).findLast(isLive)
  if (latest === undefined || (proposal.metadata ?? proposal.ruleSet) === undefined) throw errors.emptySchema()
  return { ...proposal, schema: latest.schema, schemaType: latest.schemaType, references: latest.references }
}

/**
 * Computes the metadata and rules of a new version. If the proposal does not specify them, they are taken from the
 * latest version. The metadata and rules take precedence over the defaults in the config, but not over the overrides in
 * the config.
 */
export function contractFor(state: RegistryState, proposal: Proposal): Contract {
  const { subject, metadata, ruleSet } = proposal
  if (proposal.id !== undefined) return { metadata, ruleSet }
  const latest = state.versionsOf(subject).findLast(isLive)
  const contract = configured(state, subject, {
    metadata: metadata ?? latest?.metadata,
    ruleSet: ruleSet ?? latest?.ruleSet
  })
  const isNumbered = proposal.version !== undefined || namedVersion(contract) !== undefined
  return isNumbered ? withVersion(contract, nextVersion(state, subject)) : contract
}

export function configured(state: RegistryState, subject: string, own: Contract): Contract {
  const config = effectiveConfig(state, subject)
  const defaults = { metadata: config.defaultMetadata, ruleSet: config.defaultRuleSet }
  const overrides = { metadata: config.overrideMetadata, ruleSet: config.overrideRuleSet }
  return mergeContracts(mergeContracts(defaults, own), overrides)
}

/** Returns the subject's versions that could match a proposal, best first. The caller must compare the schema text. */
export function possibleMatches(
  state: RegistryState,
  proposal: Proposal,
  { deleted = false, isLookup = false } = {}
): Version[] {
  const { subject, id, version: wanted } = proposal
  const all = state.versionsOf(subject).toReversed()
  const live = all.filter(isLive)
  const number = wanted === -1 ? live[0]?.version : wanted
  const versions = (deleted ? [...live, ...all.filter((version) => version.deleted)] : live).filter(
    (version) => isLookup || (version.id === (id ?? version.id) && version.version === (number ?? version.version))
  )
  const asSent = isLookup ? proposal : configured(state, subject, proposal)
  const numbered = versions.filter(
    (version) => namedVersion(version) === (namedVersion(proposal) ?? namedVersion(version))
  )
  const digests = new Set([asSent, contractFor(state, proposal)].map(contractDigest))
  return [...digests].flatMap((digest) => numbered.filter((version) => contractDigest(version) === digest))
}

/** Returns one version for each id that the proposed schema could reuse. The caller must still compare the texts. */
export function possibleEquivalents(state: RegistryState, proposal: Proposal, ids: readonly number[]): Version[] {
  const versions = ids.flatMap((id) => state.withId(contextOf(proposal.subject), id).slice(0, 1))
  const references = referencesText(proposal)
  return versions.filter((version) => referencesText(version) === references && isSameContract(version, proposal))
}

/** Returns the versions that a new version must be compatible with, oldest first. */
export function comparedVersions(
  state: RegistryState,
  proposal: Placed,
  among = state.versionsOf(proposal.subject)
): Version[] {
  const { compatibilityLevel: level, compatibilityGroup: group } = effectiveConfig(state, proposal.subject)
  if (level === 'NONE') return []
  const isInGroup = (version: Version): boolean =>
    !group || propertiesOf(version)[group] === propertiesOf(proposal)[group]
  const versions = among.filter(isLive).filter(isInGroup)
  return level.endsWith('_TRANSITIVE') ? versions : versions.slice(-1)
}

/** Adds a version. `equivalent` is an existing version of the same schema in this context, if there is one. */
export function addVersion(
  state: RegistryState,
  proposal: Proposal,
  equivalent: Version | undefined
): Decision<Version> {
  const { subject } = proposal
  const context = contextOf(subject)
  if (proposal.id === undefined) requireLiveReferences(state, proposal)
  const id = equivalent?.id ?? freeId(state, proposal)
  const content = equivalent === undefined ? { ...proposal, guid: guidOf(proposal) } : state.ownerOfId(equivalent)
  const result: Version = {
    ...content,
    subject,
    id,
    version: freeVersion(state, proposal),
    deleted: false,
    timestamp: undefined
  }
  const entries: Entry[] = state.contexts().includes(context) ? [] : [{ type: 'CONTEXT', context, value: true }]
  entries.push(versionEntry(result))
  for (const old of state.versionsOf(subject)) {
    const isReplaced = old.deleted && old.id === id && old.version < result.version
    if (isReplaced && state.referrersOf(old).length === 0)
      entries.push({ type: 'SCHEMA', subject, version: old.version })
  }
  return { entries, result }
}

function requireLiveReferences(state: RegistryState, { subject, references }: Placed): void {
  const gone = references.find((reference) => targetOf(state, subject, reference).deleted)
  if (gone === undefined) return
  throw errors.invalidSchema(
    `the reference "${gone.name}" needs version ${gone.version} of subject '${gone.subject}', which is deleted.`
  )
}

function freeId(state: RegistryState, { subject, id: wanted }: Proposal): number {
  const context = contextOf(subject)
  const id = wanted ?? (state.highestIds.get(context) ?? 0) + 1
  if (id > INT32_MAX) throw errors.notPermitted(`Context '${context}' has run out of ids. Use another context.`)
  if (state.withId(context, id).length === 0) return id
  throw errors.notPermitted(
    `Id ${id} belongs to another schema. To keep both schemas, import this one into another context.`
  )
}

function freeVersion(state: RegistryState, { subject, id, version: wanted = -1 }: Proposal): number {
  const next = nextVersion(state, subject)
  const version = wanted === -1 ? next : wanted
  if (version > INT32_MAX) throw errors.invalidVersion(String(version))
  if (id === undefined && version !== next) {
    throw errors.invalidSchema(`the next version of subject '${subject}' is ${next}, not ${version}.`)
  }
  const taken = state.at({ subject, version })
  if (taken === undefined || taken.id === id) return version
  throw errors.otherId(
    `Version ${version} of subject '${subject}' has id ${taken.id}, not ${id}. Delete it permanently first.`
  )
}

const nextVersion = (state: RegistryState, subject: string): number =>
  (state.versionsOf(subject).at(-1)?.version ?? 0) + 1
