import { entryOf } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import type { Entry, Kind } from './kind.ts'
import { type AnyKind, kindAt, kinds } from './table.ts'

type Configs = Pick<ConfigurationsImage, 'configOverrides' | 'configResources'>
type FirstPart<Id> = Id extends [infer First, unknown] ? [First?] : []
type Texts = ReadonlyMap<string, string>

/**
 * The values of one kind in an image. The image stores only their texts, so a snapshot keeps whatever a newer version
 * has written. A value is decoded when it is first read, and all readers share the result.
 */
export class KindView<Id extends unknown[], Value> {
  readonly #configs: Configs
  readonly #kind: Kind<Id, Value>
  /** The image replaces a resource's texts whenever it changes, which discards the values decoded from them. */
  readonly #decoded = new WeakMap<Texts, Map<string, Value>>()

  constructor(configs: Configs, kind: Kind<Id, Value>) {
    this.#configs = configs
    this.#kind = kind
  }

  get(...id: Id): Value | undefined {
    const name = this.#kind.nameOf(id)
    const key = this.#kind.keyOf(id)
    const texts = this.#configs.configOverrides(this.#kind.type, name)
    return texts.has(key) ? this.#decode(texts, name, key) : undefined
  }

  /** Returns the values with their ids, oldest first. For an id of two parts, `first` selects by the first part. */
  entries(...first: FirstPart<Id>): Entry<Id, Value>[] {
    const kind = this.#kind
    const entries: Entry<Id, Value>[] = []
    for (const [name, texts] of this.#resources(first)) {
      for (const key of texts.keys()) {
        if (kindAt(kind.type, name, key) === kind)
          entries.push([...kind.idOf(name, key), this.#decode(texts, name, key)])
      }
    }
    return entries
  }

  values(...first: FirstPart<Id>): Value[] {
    return this.entries(...first).map((entry) => entry.at(-1) as Value)
  }

  *#resources(first: readonly unknown[]): Generator<[string, Texts]> {
    const kind = this.#kind
    if (first.length > 0 || typeof kind.name === 'string') {
      const name = kind.nameOf(first)
      yield [name, this.#configs.configOverrides(kind.type, name)]
      return
    }
    for (const { type, name, values } of this.#configs.configResources()) if (type === kind.type) yield [name, values]
  }

  #decode(texts: Texts, name: string, key: string): Value {
    const decoded = entryOf(this.#decoded, texts, () => new Map<string, Value>())
    return entryOf(decoded, key, () => this.#kind.value.decode(texts.get(key)!, name))
  }
}

type Kinds = Omit<typeof kinds, 'acls' | 'reassignments'>

/** A view for each row of `kinds`, under the name of the row. */
export type KindViews = {
  readonly [Name in keyof Kinds]: Kinds[Name] extends Kind<infer Id, infer Value> ? KindView<Id, Value> : never
}

/** The base class that gives an image its views. A class cannot declare the properties of a mapped type itself. */
// oxlint-disable-next-line typescript/no-extraneous-class
export const WithKindViews = class {
  constructor() {
    const { acls: _acls, reassignments: _reassignments, ...viewed } = kinds
    for (const [name, kind] of Object.entries(viewed)) {
      Object.defineProperty(this, name, { value: new KindView(this as unknown as Configs, kind as AnyKind) })
    }
  }
} as new () => KindViews
