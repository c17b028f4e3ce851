import { unescape } from 'node:querystring'
import { isJsonArray, isJsonObject, type Json, type JsonObject } from '@gregor/data'
import { refusing, schemaJson } from '../refusal.ts'
import type { ResolvedReference } from '../types.ts'

/** The base URI of a schema without `$id`. URIs are only identifiers and are never fetched. */
const BASE = 'schema:/'
/** These keywords contain data, in which `$id` has no special meaning. */
const DATA_KEYWORDS = new Set(['enum', 'const', 'default', 'examples'])
/** In the objects under these keywords, the keys are user-defined names rather than keywords. */
const NAMING_KEYWORDS = new Set(['properties', 'patternProperties', 'definitions', '$defs'])

interface Scope {
  readonly base: string
  readonly draft: number
  /** The schema resource that `#` refers to in this scope. */
  readonly resource: Located
}

export interface Located {
  readonly json: Json
  readonly path: string
}

export class Documents {
  readonly #byName = new Map<string, Located>()
  readonly #byAddress = new Map<string, Located>()
  readonly #scopes = new Map<Json, Scope>()
  readonly #root: Located

  constructor(root: Json, references: readonly ResolvedReference[]) {
    this.#root = { json: root, path: '#' }
    for (const { name, text } of references) {
      const document = { json: refusing('schema', `In reference ${name}`, () => schemaJson(text)), path: `${name}#` }
      this.#byName.set(name, document)
      this.#add(document, addressOf(name, BASE))
    }
    this.#add(this.#root, BASE)
  }

  /** Returns the draft of a schema: 4, 6, 7, 2019 or 2020. */
  draftOf(json: JsonObject): number {
    return this.#scopes.get(json)!.draft
  }

  resolve(ref: string, from: JsonObject): Located | undefined {
    const scope = this.#scopes.get(from)!
    const [name = '', fragment = ''] = ref.split('#')
    const resource = name === '' ? scope.resource : this.#resource(name, scope.base)
    if (resource === undefined) return this.#byName.get(ref)
    const anchored = this.#byAddress.get(`${this.#scopes.get(resource.json)?.base}#${fragment}`)
    return fragment === '' || fragment.startsWith('/') ? (follow(resource, fragment) ?? anchored) : anchored
  }

  /**
   * A `$dynamicRef` or `$recursiveRef` leads to the outermost schema that has the same anchor as its initial target.
   * Only the root schema is considered, because the other enclosing schemas depend on the value being validated.
   */
  dynamicTarget(initial: Located, ref: string): Located {
    const anchor = ref.split('#')[1] ?? ''
    const hasAnchor = ({ json }: Located): boolean =>
      isJsonObject(json) &&
      (anchor === '' ? json.get('$recursiveAnchor') === true : json.get('$dynamicAnchor') === anchor)
    const outermost = isJsonObject(this.#root.json) ? this.resolve(`#${anchor}`, this.#root.json) : undefined
    return outermost !== undefined && hasAnchor(initial) && hasAnchor(outermost) ? outermost : initial
  }

  #resource(name: string, base: string): Located | undefined {
    const address = addressOf(name, base)
    return (
      this.#byName.get(name) ??
      this.#byAddress.get(address) ??
      [...this.#byName].find(([other]) => addressOf(other, base) === address)?.[1]
    )
  }

  #add(document: Located, base: string): void {
    const declared = isJsonObject(document.json) ? document.json.get('$schema') : undefined
    const draft = typeof declared === 'string' ? /draft[-/](\d+)/.exec(declared)?.[1] : undefined
    this.#byAddress.set(base, document)
    this.#index(document, { base, draft: Number(draft ?? 7), resource: document }, 'schema')
  }

  #index(located: Located, outer: Scope, role: Role): void {
    const { json, path } = located
    if (!isJsonObject(json) && !isJsonArray(json)) return
    const scope = role === 'schema' && isJsonObject(json) ? this.#enter(located, json, outer) : outer
    this.#scopes.set(json, scope)
    for (const [key, child] of json.entries()) {
      this.#index({ json: child, path: `${path}/${key}` }, scope, roleBelow(role, String(key)))
    }
  }

  #enter(located: Located, json: JsonObject, outer: Scope): Scope {
    const id = json.get(outer.draft <= 4 ? 'id' : '$id')
    const [name, fragment] = typeof id === 'string' ? id.split('#') : []
    const scope = name ? { ...outer, base: addressOf(name, outer.base), resource: located } : outer
    if (name) this.#byAddress.set(scope.base, located)
    for (const anchor of [fragment, json.get('$anchor'), json.get('$dynamicAnchor')]) {
      if (typeof anchor === 'string') this.#byAddress.set(`${scope.base}#${anchor}`, located)
    }
    return scope
  }
}

type Role = 'schema' | 'names' | 'data'

function roleBelow(role: Role, key: string): Role {
  if (role === 'names') return 'schema'
  if (role === 'data' || DATA_KEYWORDS.has(key)) return 'data'
  return NAMING_KEYWORDS.has(key) ? 'names' : 'schema'
}

const addressOf = (name: string, base: string): string => (URL.canParse(name, base) ? new URL(name, base).href : name)

function follow(start: Located, pointer: string): Located | undefined {
  let json: Json | undefined = start.json
  for (const step of unescape(pointer).split('/').slice(1)) {
    if (isJsonObject(json)) json = json.get(step.replaceAll('~1', '/').replaceAll('~0', '~'))
    else json = isJsonArray(json) ? json[Number(step)] : undefined
  }
  return json === undefined ? undefined : { json, path: start.path + pointer }
}
