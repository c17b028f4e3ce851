import { type Json, JsonNumber, type JsonObject, printJson, sortKeys } from '@gregor/data'
import { scopeOf, shortName } from '../names.ts'
import { type AvroSchema, type AvroType, elementKeys, type Field, type NamedType } from './model.ts'

interface Style {
  /** Whether to sort elements whose order is not significant. */
  readonly normalize?: boolean
  /** Whether to inline the types from referenced schemas. */
  readonly resolve?: boolean
}

type Entries = (readonly [string, Json | undefined])[]

/** Prints attributes in the same order as Avro's Java library, because other registries store that library's output. */
export function printAvro({ root, imported }: AvroSchema, { normalize = false, resolve = false }: Style): string {
  return printJson(new Printer(resolve ? [] : [...imported], normalize).type(root, ''))
}

class Printer {
  readonly #imported: ReadonlySet<NamedType>
  readonly #printed = new Set<string>()
  readonly #normalize: boolean

  constructor(imported: readonly NamedType[], normalize: boolean) {
    this.#imported = new Set(imported)
    this.#normalize = normalize
  }

  type(type: AvroType, namespace: string): Json {
    if (type.kind === 'union') return type.branches.map((branch) => this.type(branch, namespace))
    if ('name' in type) return this.#named(type, namespace)
    const element: Entries = 'element' in type ? [[elementKeys[type.kind], this.type(type.element, namespace)]] : []
    const json = object([['type', type.kind], ...element, ...this.#sorted(type.properties)])
    return json.size === 1 ? type.kind : json
  }

  #named(type: NamedType, outer: string): Json {
    const namespace = scopeOf(type.name)
    if (this.#imported.has(type) || this.#printed.has(type.name)) {
      return namespace === outer ? shortName(type.name) : type.name
    }
    this.#printed.add(type.name)
    const relative = (alias: string) => (scopeOf(alias) === namespace ? '' : `${scopeOf(alias)}.`) + shortName(alias)
    return object([
      ['type', type.kind === 'record' && type.isError ? 'error' : type.kind],
      ['name', shortName(type.name)],
      ['namespace', namespace === outer ? undefined : namespace],
      ['doc', type.doc],
      ...this.#body(type, namespace),
      ...this.#sorted(type.properties),
      ['aliases', this.#aliases(type.aliases.map(relative))]
    ])
  }

  #body(type: NamedType, namespace: string): Entries {
    if (type.kind === 'record') return [['fields', type.fields.map((field) => this.#field(field, namespace))]]
    if (type.kind === 'fixed') return [['size', new JsonNumber(String(type.size))]]
    return [
      ['symbols', type.symbols],
      ['default', type.default]
    ]
  }

  #field(field: Field, namespace: string): Json {
    return object([
      ['name', field.name],
      ['type', this.type(field.type, namespace)],
      ['doc', field.doc],
      ['default', field.default && this.#sorted(field.default)],
      ['order', field.order === 'ascending' ? undefined : field.order],
      ['aliases', this.#aliases(field.aliases)],
      ...this.#sorted(field.properties)
    ])
  }

  #aliases(aliases: readonly string[]): Json | undefined {
    if (aliases.length === 0) return undefined
    return this.#normalize ? aliases.toSorted() : aliases
  }

  #sorted<Value extends Json>(json: Value): Value {
    return this.#normalize ? (sortKeys(json) as Value) : json
  }
}

const object = (entries: Entries): JsonObject =>
  new Map(entries.filter((entry): entry is [string, Json] => entry[1] !== undefined))
