import type { Caller } from '@gregor/http'
import type { Verdict } from '@gregor/schemas'
import { requireReferences, requirePermission } from './access.ts'
import type { Comparer } from './comparer.ts'
import type { Decision } from './core/decision.ts'
import { errors } from './core/errors.ts'
import { existingVersions, candidateSubjects, hasConfiguredLevel, unaliased } from './core/queries.ts'
import {
  addVersion,
  checkMode,
  comparedVersions,
  contractFor,
  possibleMatches,
  type Proposal,
  withSchema
} from './core/registering.ts'
import { type Draft, isLive, type Version, type VersionName } from './core/schema.ts'
import type { RegistryState } from './core/state.ts'
import { isSubject } from './core/subject.ts'

/** Operations on a schema that a client submits: register it, look it up, or test its compatibility. */

export interface Setting {
  readonly state: RegistryState
  readonly comparer: Comparer
  readonly caller: Caller
}

export interface Submission {
  readonly scope: string
  readonly draft: Draft
  readonly normalize: boolean
  /** Set for a schema that Gregor derives itself. It then has to meet only a level that somebody has configured. */
  readonly skipsDefaultLevel?: boolean
}

/**
 * Finds a matching version. Any broker can serve this lookup, which matters because producers re-register their schemas
 * every time they start.
 */
export async function findRegistered(
  setting: Setting,
  { scope: subject, draft, normalize }: Submission
): Promise<Version | undefined> {
  const { state, comparer } = setting
  if (!isSubject(subject)) throw errors.invalidSubject(subject)
  checkMode(state, { ...draft, subject })
  const sent = proposalOf(setting, subject, draft)
  return comparer.findAmong(state, sent, { normalize, versions: possibleMatches(state, sent) })
}

export async function register(setting: Setting, submission: Submission): Promise<Decision<Version>> {
  const { state, comparer } = setting
  const known = await findRegistered(setting, submission)
  if (known !== undefined) return { entries: [], result: known }
  const sent = proposalOf(setting, submission.scope, submission.draft)
  const parsed = await comparer.parse(state, { ...sent, ...contractFor(state, sent) }, submission)
  const { proposal } = parsed
  const isExempt = submission.skipsDefaultLevel === true && !hasConfiguredLevel(state, proposal.subject)
  if (proposal.id === undefined && !isExempt) {
    const verdict = await comparer.judge(state, proposal, comparedVersions(state, proposal))
    if (!verdict.compatible) throw errors.incompatible(proposal.subject, verdict.messages)
  }
  return addVersion(state, proposal, await comparer.findEquivalent(state, parsed))
}

export async function lookUp(
  setting: Setting,
  submission: Submission & { readonly deleted: boolean }
): Promise<Version> {
  const { state, comparer, caller } = setting
  const { draft, normalize, deleted } = submission
  const named = unaliased(state, submission.scope)
  requirePermission(caller, 'read', named)
  for (const subject of candidateSubjects(state, named)) {
    if (!state.versionsOf(subject).some((version) => deleted || isLive(version))) continue
    const sent = proposalOf(setting, subject, draft)
    const versions = possibleMatches(state, sent, { deleted, isLookup: true })
    const found = await comparer.findAmong(state, sent, { normalize, versions, isLookup: true })
    if (found !== undefined) return found
  }
  existingVersions(state, named, { deleted })
  throw errors.noSchema()
}

/** Checks compatibility with one version, or with all the versions that a registration would check. */
export async function testCompatibility(
  setting: Setting,
  submission: Submission,
  name: VersionName | undefined
): Promise<Verdict> {
  const { state, comparer, caller } = setting
  const subject = unaliased(state, submission.scope)
  requirePermission(caller, 'read', subject)
  const live = state.versionsOf(subject).filter(isLive)
  const among = name === 'latest' ? live.slice(-1) : live.filter(({ version }) => version === (name ?? version))
  if (typeof name === 'number' && among.length === 0) throw errors.noVersion(name)
  const sent = proposalOf(setting, subject, submission.draft)
  const { proposal } = await comparer.parse(state, { ...sent, ...contractFor(state, sent) }, submission)
  return comparer.judge(state, proposal, comparedVersions(state, proposal, among))
}

function proposalOf({ state, caller }: Setting, subject: string, draft: Draft): Proposal {
  const proposal = withSchema(state, { ...draft, subject })
  requireReferences(caller, state, proposal)
  return proposal
}
