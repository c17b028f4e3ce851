import type { Caller, HttpRequest } from '@gregor/http'
import { mayRead, requirePermission } from '../access.ts'
import type { ResultOf, ChangeName, InputOf } from '../changes.ts'
import { errors } from '../core/errors.ts'
import { type Fields, INT32_MAX } from '../core/fields.ts'
import { unaliased } from '../core/queries.ts'
import { isLive, type Version, type VersionName } from '../core/schema.ts'
import type { RegistryState } from '../core/state.ts'
import { anyContext, hasPrefix, qualified } from '../core/subject.ts'
import { registryOf } from '../registry-of.ts'
import type { Registry } from '../registry.ts'
import { readBody } from './media-types.ts'

export class Call {
  readonly request: HttpRequest
  readonly caller: Caller
  readonly registry: Registry
  /** The context from a path under `/contexts/{context}`. */
  readonly #context: string | undefined

  constructor(request: HttpRequest, context: string | undefined) {
    this.request = request
    this.caller = request.caller
    this.registry = registryOf(request.node)
    this.#context = context
  }

  get subject(): string {
    return this.inContext(this.request.param('subject'))
  }

  get version(): VersionName {
    const text = this.request.param('version').trim()
    if (text.toLowerCase() === 'latest' || text === '-1') return 'latest'
    if (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > INT32_MAX) throw errors.invalidVersion(text)
    return Number(text)
  }

  /** Old Java clients fail on unknown fields. Newer clients declare that they accept such fields. */
  get takesAllFields(): boolean {
    return this.request.headers['confluent-accept-unknown-properties']?.toLowerCase() === 'true'
  }

  inContext(subject: string): string {
    return qualified(subject, this.#context)
  }

  text(name: string): string {
    return this.request.query.get(name) ?? ''
  }

  /** Case-insensitive, because Python clients send `True`. */
  flag(name: string): boolean {
    return this.text(name).toLowerCase() === 'true'
  }

  body(): Promise<Fields> {
    return readBody(this.request)
  }

  state(): Promise<RegistryState> {
    return this.registry.store.current()
  }

  change<Name extends ChangeName>(name: Name, input: InputOf<Name>): Promise<ResultOf<Name>> {
    return this.registry.store.change(this.caller, name, input)
  }

  /** Resolves the subject in the path, and checks that the caller may read it. */
  readableSubject(state: RegistryState): string {
    const subject = unaliased(state, this.subject)
    requirePermission(this.caller, 'read', subject)
    return subject
  }

  /** Returns the subjects that match `subjectPrefix` and that the caller may read. */
  listedSubjects(state: RegistryState): string[] {
    const requested = this.request.query.get('subjectPrefix') ?? anyContext
    const prefix = this.#context === undefined ? requested : this.inContext(requested.replace(anyContext, ''))
    return state.subjects().filter((subject) => hasPrefix(subject, prefix) && mayRead(this.caller, subject))
  }

  /** Filters versions by the `deleted` and `deletedOnly` parameters. */
  listed(versions: readonly Version[]): readonly Version[] {
    if (this.flag('deletedOnly')) return versions.filter(({ deleted }) => deleted)
    return this.flag('deleted') ? versions : versions.filter(isLive)
  }

  /** Applies the `offset` and `limit` parameters. A limit below 1 means no limit. */
  page<Item>(items: readonly Item[]): Item[] {
    const [offset, limit] = [Math.max(0, this.#integer('offset')), this.#integer('limit')]
    return items.slice(offset, limit > 0 ? offset + limit : undefined)
  }

  #integer(name: string): number {
    const value = Number(this.text(name))
    if (!Number.isInteger(value)) throw errors.malformed(`The parameter "${name}" must be an integer.`)
    return value
  }
}
