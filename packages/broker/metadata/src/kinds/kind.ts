import type { ConfigRecord } from '../config-record.ts'

export interface Codec<Value> {
  encode(value: Value): string
  /** `resourceName` is the name under which a value is stored, for values that do not repeat it. */
  decode(text: string, resourceName: string): Value
}

/** A resource name or a key is either the same text for all values of a kind, or a part of each value's id. */
type Part = string | Codec<unknown>
type IdOf<Of extends Part> = Of extends Codec<infer Value> ? [Value] : []

/** A value, preceded by the parts of its id. */
export type Entry<Id extends unknown[], Value> = [...Id, Value]

/** A kind of metadata whose values are stored as configs. `Id` has zero, one or two parts. */
export class Kind<Id extends unknown[], Value> {
  readonly type: number
  readonly name: Part
  readonly key: Part
  readonly value: Codec<Value>

  constructor(type: number, name: Part, key: Part, value: Codec<Value>) {
    this.type = type
    this.name = name
    this.key = key
    this.value = value
  }

  /** Returns the record that sets a value, or that removes it if the value is undefined. */
  record(...entry: Entry<Id, Value | undefined>): ConfigRecord {
    const id = entry.slice(0, -1)
    const value = entry.at(-1) as Value | undefined
    const text = value === undefined ? undefined : this.value.encode(value)
    return { type: 'config', resourceType: this.type, resourceName: this.nameOf(id), key: this.keyOf(id), value: text }
  }

  /** The inverse of `record`. */
  read({ resourceName, key, value }: Omit<ConfigRecord, 'type'>): Entry<Id, Value | undefined> {
    return [...this.idOf(resourceName, key), value === undefined ? undefined : this.value.decode(value, resourceName)]
  }

  /**
   * Returns the names of the resources that a delta has changed. A delta does not list keys, so the change may also
   * concern another kind that has the same number.
   */
  changedIn(delta: { readonly configs: readonly { readonly type: number; readonly name: string }[] }): string[] {
    return delta.configs.filter(({ type, name }) => this.hasResource(type, name)).map(({ name }) => name)
  }

  hasResource(type: number, name: string): boolean {
    return type === this.type && (typeof this.name !== 'string' || name === this.name)
  }

  nameOf(id: readonly unknown[]): string {
    return typeof this.name === 'string' ? this.name : this.name.encode(id[0])
  }

  keyOf(id: readonly unknown[]): string {
    return typeof this.key === 'string' ? this.key : this.key.encode(id.at(-1))
  }

  idOf(name: string, key: string): Id {
    const decode = (part: Part, text: string): unknown[] => (typeof part === 'string' ? [] : [part.decode(text, name)])
    return [...decode(this.name, name), ...decode(this.key, key)] as Id
  }
}

export const kind = <Name extends Part, Key extends Part, Value>(
  type: number,
  { name, key, value }: { readonly name: Name; readonly key: Key; readonly value: Codec<Value> }
): Kind<[...IdOf<Name>, ...IdOf<Key>], Value> => new Kind(type, name, key, value)
