import type { SchemaTag, SchemaType } from '@gregor/data'
import type { Caller } from '@gregor/http'
import type { CompatibilityLevel, SchemaService, SchemaSource, Verdict } from '@gregor/schemas'
import { mayRead, mayReadVersion, requirePermission, requireVersion } from './access.ts'
import { Comparer } from './comparer.ts'
import { errors } from './core/errors.ts'
import { effectiveConfig, existingVersion, candidateSubjectWith, unaliased, versionsTagged } from './core/queries.ts'
import { sourceOf } from './core/references.ts'
import { whyRulesForbidWriting, writeRulesOf } from './core/rules.ts'
import { isLive, readDraft, type Reference, type Version, type VersionName } from './core/schema.ts'
import type { RegistryState } from './core/state.ts'
import { contextOf, qualified, topicOf } from './core/subject.ts'
import { findRegistered, lookUp, type Submission, testCompatibility } from './proposals.ts'
import { Store, type StorePorts } from './store/store.ts'

export type ResolvedSchema = Version & { readonly source: SchemaSource }

export interface NewSchema {
  readonly schema?: string | undefined
  readonly schemaType?: SchemaType | undefined
  readonly references?: readonly Reference[] | undefined
}

export interface SubjectOverview extends Pick<Version, 'subject' | 'schemaType' | 'id' | 'version' | 'deleted'> {
  readonly level: CompatibilityLevel
}

/** One broker's schema registry. Each method checks the caller's permissions and reports failures as an HttpError. */
export class Registry {
  readonly formats: SchemaService
  readonly comparer: Comparer
  readonly store: Store

  constructor(ports: StorePorts, formats: SchemaService) {
    this.formats = formats
    this.comparer = new Comparer(formats)
    this.store = new Store(ports, this.comparer)
  }

  /** Returns the schema that a record refers to. `subject` determines the context of an id. */
  async schemaOf(caller: Caller, tag: SchemaTag, subject?: string): Promise<ResolvedSchema | undefined> {
    const [use] = await this.usesOf(caller, tag, subject)
    if (use === undefined) return undefined
    const content = 'id' in tag ? this.store.reader.state.ownerOfId(use) : use
    return this.#resolved({ ...content, subject: use.subject, version: use.version, deleted: use.deleted })
  }

  /** Returns the schema that a record refers to. The topic's subjects determine the context for the id lookup. */
  async schemaInTopic(caller: Caller, tag: SchemaTag, topic: string): Promise<ResolvedSchema | undefined> {
    const ofValue = await this.schemaOf(caller, tag, `${topic}-value`)
    return ofValue === undefined || topicOf(ofValue.subject) === topic
      ? ofValue
      : this.schemaOf(caller, tag, `${topic}-key`)
  }

  /**
   * Explains why Gregor must not use this schema to encode a record for these subjects. Returns undefined if encoding
   * is allowed. If `withLatest` is set, the rules of the subject's latest version also apply.
   */
  whyNotWritable(schema: Version, subjects: readonly string[], { withLatest = false } = {}): string | undefined {
    const { state } = this.store.reader
    const latest = withLatest ? state.versionsOf(schema.subject).findLast(isLive) : undefined
    const own = writeRulesOf(state, schema, subjects)
    const rules = own.length === 0 && latest !== undefined ? writeRulesOf(state, latest, []) : own
    return whyRulesForbidWriting(rules)
  }

  /** Returns the versions that have this id or GUID and that the caller may read. Versions of `subject` come first. */
  async usesOf(caller: Caller, tag: SchemaTag, subject = ''): Promise<Version[]> {
    const uses = await this.store.find((state, isCurrent) => {
      const hint = unaliased(state, qualified(subject))
      const all = versionsTagged(state, tag, hint)
      if (all.length === 0) return undefined
      // The local copy may be stale. The id was found only in another context, but the requested context may since have
      // assigned it to a different schema.
      if (!isCurrent && 'id' in tag && contextOf(all[0]!.subject) !== contextOf(hint)) return undefined
      const readable = all.filter((version) => mayReadVersion(caller, state, version))
      // The message omits the subject. Otherwise a caller could discover all subjects by iterating over ids.
      if (readable.length === 0) throw errors.unreadableSchema(caller.principal)
      return readable.sort((a, b) => Number(b.subject === hint) - Number(a.subject === hint))
    })
    return uses ?? []
  }

  /** With `inAnyContext`, other contexts are searched if the default context does not have the version. */
  async version(
    caller: Caller,
    subject: string,
    name: VersionName,
    { deleted = false, inAnyContext = false } = {}
  ): Promise<ResolvedSchema> {
    const search = (state: RegistryState, isCurrent: boolean): ResolvedSchema => {
      const named = unaliased(state, qualified(subject))
      const namesake = inAnyContext && isCurrent ? candidateSubjectWith(state, named, name, { deleted }) : undefined
      const place = { subject: namesake ?? named, version: name === 'latest' ? -1 : name }
      requireVersion(caller, state, place)
      return this.#resolved(existingVersion(state, place.subject, name, { deleted }))
    }
    return name === 'latest' ? search(await this.store.current(), true) : this.store.find(search)
  }

  /** Returns a subject's versions, including the soft-deleted ones, or none if the caller may not read them. */
  async history(caller: Caller, subject: string): Promise<ResolvedSchema[]> {
    const state = await this.store.current()
    const named = unaliased(state, qualified(subject))
    return mayRead(caller, named) ? state.versionsOf(named).map((version) => this.#resolved(version)) : []
  }

  async register(
    caller: Caller,
    subject: string,
    schema: NewSchema,
    { normalize = false, skipsDefaultLevel = false } = {}
  ): Promise<ResolvedSchema> {
    const sent = { ...submissionOf(subject, schema, normalize), ...(skipsDefaultLevel && { skipsDefaultLevel }) }
    const submission = (): Submission => ({ ...sent, scope: unaliased(this.store.reader.state, sent.scope) })
    const known = await this.store.find((state) => {
      requirePermission(caller, 'register', submission().scope)
      return findRegistered({ state, caller, comparer: this.comparer }, submission())
    })
    return this.#resolved(known ?? (await this.store.change(caller, 'RegisterSchema', submission())))
  }

  async lookUp(
    caller: Caller,
    subject: string,
    schema: NewSchema,
    { normalize = false, deleted = false } = {}
  ): Promise<ResolvedSchema> {
    const submission = { ...submissionOf(subject, schema, normalize), deleted }
    return this.#resolved(
      await this.store.find((state) => lookUp({ state, caller, comparer: this.comparer }, submission))
    )
  }

  async check(
    caller: Caller,
    subject: string,
    schema: NewSchema,
    options: { readonly normalize: boolean; readonly version: VersionName | undefined }
  ): Promise<Verdict> {
    const setting = { state: await this.store.current(), caller, comparer: this.comparer }
    return testCompatibility(setting, submissionOf(subject, schema, options.normalize), options.version)
  }

  async subjects(caller: Caller): Promise<string[]> {
    const state = await this.store.current()
    return state.subjects().filter((subject) => state.versionsOf(subject).some(isLive) && mayRead(caller, subject))
  }

  /** Returns each subject with its latest version, including soft-deleted subjects. */
  async overview(caller: Caller): Promise<SubjectOverview[]> {
    const state = await this.store.current()
    const subjects = state.subjects().filter((subject) => mayRead(caller, subject))
    return subjects.map((subject) => {
      const { schemaType, id, version, deleted } = existingVersion(state, subject, 'latest', { deleted: true })
      const level = effectiveConfig(state, subject).compatibilityLevel
      return { subject, schemaType, id, version, deleted, level }
    })
  }

  /**
   * The source is built lazily, because few responses need it, and because the referenced schemas may be missing if the
   * topic is a copy.
   */
  #resolved(version: Version): ResolvedSchema {
    const { state } = this.store.reader
    let source: SchemaSource | undefined
    return {
      ...version,
      get source() {
        return (source ??= sourceOf(state, version))
      }
    }
  }
}

const submissionOf = (subject: string, schema: NewSchema, normalize: boolean): Submission => ({
  scope: qualified(subject),
  draft: readDraft({ ...schema }),
  normalize
})
