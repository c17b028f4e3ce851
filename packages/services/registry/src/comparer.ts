import { chunksOf } from '@gregor/base'
import { HttpError } from '@gregor/http'
import type { Outcome, SchemaFacts, SchemaService, Verdict } from '@gregor/schemas'
import { errors } from './core/errors.ts'
import { effectiveConfig } from './core/queries.ts'
import { pinnedReferences, type Placed, referencesText, sourceOf } from './core/references.ts'
import { possibleEquivalents, type Proposal } from './core/registering.ts'
import type { Version } from './core/schema.ts'
import type { RegistryState } from './core/state.ts'
import { contextOf } from './core/subject.ts'
import { indexKeyOf, isLegacyForm, isOtherForm } from './compiled-forms.ts'
import { FingerprintIndex, SCHEMAS_PER_BATCH } from './fingerprint-index.ts'
import { remembered, type SchemaChecks } from './remembered.ts'

type Facts = Omit<SchemaFacts, 'text'>

/** A schema that a client has submitted, validated and converted to the form in which it is stored. */
export interface Parsed {
  readonly proposal: Proposal
  readonly facts: Facts
  readonly normalize: boolean
}

/** Compares schemas on behalf of the `core` module, which has no schema parser. Stored schemas are parsed lazily. */
export class Comparer {
  readonly #formats: SchemaService
  /** Handles submitted schemas, whereas `#formats` handles stored schemas. */
  readonly #checks: SchemaChecks
  readonly #plain: WeakMap<Version, Facts | undefined>
  readonly #normalized: WeakMap<Version, Facts | undefined>
  readonly #indexes: WeakMap<RegistryState, FingerprintIndex>

  constructor(formats: SchemaService, parent?: Comparer) {
    this.#formats = formats
    this.#checks = parent ? remembered(formats) : formats
    this.#plain = parent ? parent.#plain : new WeakMap()
    this.#normalized = parent ? parent.#normalized : new WeakMap()
    this.#indexes = parent ? parent.#indexes : new WeakMap()
  }

  /**
   * Returns a comparer for a single change. If the change is evaluated again, the comparer does not repeat any checks.
   */
  forOneChange(): Comparer {
    return new Comparer(this.#formats, this)
  }

  /** If `isLookup` is set, a schema is accepted even if registering it would no longer be allowed. */
  async parse(
    state: RegistryState,
    sent: Proposal,
    options: { readonly normalize: boolean; readonly isLookup?: boolean }
  ): Promise<Parsed> {
    const config = effectiveConfig(state, sent.subject)
    const normalize = options.normalize || config.normalize === true
    const stored = options.isLookup === true || sent.id !== undefined || config.validateNewSchemas === false
    const references = pinnedReferences(state, sent)
    const source = sourceOf(state, { ...sent, references })
    // Java's serializer excludes map entry types from its message indexes only if the serializer itself requests
    // normalization. The indexes of an imported schema must not change, because records already use them.
    const skipsMapEntries = options.normalize && sent.id === undefined
    const { text, ...facts } = valueOf(await this.#checks.inspect(source, { normalize, stored, skipsMapEntries }))
    if (normalize) references.sort((a, b) => (a.name < b.name ? -1 : 1))
    return { proposal: { ...sent, schema: text, references }, facts, normalize }
  }

  /** Returns the first entry in `versions` whose id refers to this schema. */
  async findAmong(
    state: RegistryState,
    sent: Proposal,
    {
      normalize,
      versions,
      isLookup = false
    }: { readonly normalize: boolean; readonly versions: readonly Version[]; readonly isLookup?: boolean }
  ): Promise<Version | undefined> {
    // Most producers send the exact text of the latest version, in which case no parsing is needed.
    const best = versions[0] && state.ownerOfId(versions[0])
    const isVerbatim = best?.schema === sent.schema && best.schemaType === sent.schemaType
    if (isVerbatim && referencesText(best) === referencesText(sent)) return versions[0]
    return this.#findSame(state, await this.parse(state, sent, { normalize, isLookup: true }), versions, isLookup)
  }

  async #findSame(
    state: RegistryState,
    parsed: Parsed,
    versions: readonly Version[],
    isLookup = false
  ): Promise<Version | undefined> {
    const { proposal, facts, normalize } = parsed
    const references = referencesText(proposal)
    const isSame = (stored: Version, known: Facts | undefined): boolean =>
      referencesText(stored) === references
        ? stored.schema === proposal.schema || known?.fingerprint === facts.fingerprint
        : // Avro serializers inline the referenced schemas in the schema that they send.
          references === '' && stored.schemaType === 'AVRO' && known?.resolvedFingerprint === facts.resolvedFingerprint
    const cache = normalize ? this.#normalized : this.#plain
    const candidates = versions.filter(({ schemaType }) => schemaType === proposal.schemaType)
    for (const some of chunksOf(candidates, SCHEMAS_PER_BATCH)) {
      const owners = some.map((version) => state.ownerOfId(version))
      const unparsed = owners.filter((owner) => !cache.has(owner))
      await Promise.all(unparsed.map((owner) => this.factsOf(state, owner, normalize)))
      const index = owners.findIndex((owner) => isSame(owner, cache.get(owner)))
      if (index !== -1) return some[index]
    }
    // Earlier releases stored a Protobuf text and its compiled form separately. Each form must keep its own id, so the
    // other form is considered only if there is no direct match.
    const find = (test: (stored: Version, known: Facts | undefined, sent: Parsed) => boolean) =>
      candidates.find((version) => test(state.ownerOfId(version), cache.get(state.ownerOfId(version)), parsed))
    return find(isOtherForm) ?? (isLookup ? find(isLegacyForm) : undefined)
  }

  /** Finds the same schema under any subject in the context. For an import, only the requested id is considered. */
  async findEquivalent(state: RegistryState, parsed: Parsed): Promise<Version | undefined> {
    const { proposal, facts } = parsed
    const index =
      this.#indexes.get(state) ??
      new FingerprintIndex(state, async (version) => {
        const known = await this.factsOf(state, version)
        return known && indexKeyOf(known)
      })
    this.#indexes.set(state, index)
    const ids =
      proposal.id === undefined ? await index.idsOf(contextOf(proposal.subject), indexKeyOf(facts)) : [proposal.id]
    return this.#findSame(state, parsed, possibleEquivalents(state, proposal, ids))
  }

  /** Returns undefined if the schema cannot be parsed. Another registry may have written such a schema. */
  async factsOf(state: RegistryState, version: Version, normalize = false): Promise<Facts | undefined> {
    const cache = normalize ? this.#normalized : this.#plain
    if (cache.has(version)) return cache.get(version)
    try {
      const source = sourceOf(state, version)
      const outcome = await this.#formats.inspect(source, { normalize, stored: true })
      if (!outcome.ok && outcome.error.kind === 'schema') cache.set(version, undefined)
      const { text: _text, ...facts } = valueOf(outcome)
      cache.set(version, facts)
      return facts
    } catch (error) {
      if (isInvalid(error)) return undefined
      throw error
    }
  }

  /** Checks a schema against earlier versions at the subject's compatibility level. */
  async judge(state: RegistryState, schema: Placed, versions: readonly Version[]): Promise<Verdict> {
    const { compatibilityLevel: level, compatibilityPolicy: policy } = effectiveConfig(state, schema.subject)
    const candidate = sourceOf(state, schema)
    const warnings: string[] = []
    for (const some of chunksOf(versions, SCHEMAS_PER_BATCH).toReversed()) {
      const earlier = some.map((version) => ({ version: version.version, schema: sourceOf(state, version) }))
      const verdict = valueOf(await this.#checks.check({ level, policy, candidate, earlier }))
      if (!verdict.compatible) return verdict
      warnings.push(...verdict.warnings)
    }
    return { compatible: true, messages: [], warnings }
  }
}

export const isInvalid = (error: unknown): error is HttpError => error instanceof HttpError && error.status === 422

export function valueOf<Value>(outcome: Outcome<Value>): Value {
  if (outcome.ok) return outcome.value
  const { kind, message } = outcome.error
  throw kind === 'busy' ? errors.timeout(message) : errors.invalidSchema(message)
}
