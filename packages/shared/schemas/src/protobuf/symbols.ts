import { fullName, scopeOf } from '../names.ts'
import { invalid } from '../refusal.ts'
import { allScopes, type Enum, type Extension, type Message, type ProtoFile, scalarTypes } from './model.ts'

export interface MessageType {
  readonly kind: 'message'
  readonly name: string
  readonly message: Message
}

export type Type =
  | MessageType
  | { readonly kind: 'enum'; readonly name: string; readonly enum: Enum }
  | { readonly kind: 'scalar'; readonly name: string }

export interface PlacedExtension {
  readonly name: string
  readonly field: Extension
}

/** The types and extensions of a set of files, by full name. If a name is defined twice, the later definition wins. */
export class Symbols {
  readonly #types = new Map<string, Type>()
  readonly #extensions = new Map<string, PlacedExtension>()

  constructor(files: Iterable<ProtoFile>) {
    for (const [scopeName, scope] of [...files].flatMap(allScopes)) {
      if ('fields' in scope) this.#types.set(scopeName, { kind: 'message', name: scopeName, message: scope })
      for (const type of scope.enums) {
        const name = fullName(scopeName, type.name)
        this.#types.set(name, { kind: 'enum', name, enum: type })
      }
      for (const field of scope.extensions) {
        const name = fullName(scopeName, field.name)
        this.#extensions.set(name, { name, field })
      }
    }
  }

  find(name: string, scope = ''): Type | undefined {
    return scalarTypes.has(name) ? { kind: 'scalar', name } : lookUp(this.#types, name, scope)
  }

  type(name: string, scope: string): Type {
    const user = scope === '' ? 'the file' : scope
    return (
      this.find(name, scope) ??
      invalid(
        `The type "${name}" is not defined, but ${user} uses it. Define the type, or import the file that defines it.`
      )
    )
  }

  absolute(name: string, scope: string): string {
    return scalarTypes.has(name) ? name : `.${this.type(name, scope).name}`
  }

  extension(name: string, scope: string): PlacedExtension | undefined {
    return lookUp(this.#extensions, name, scope)
  }

  extensionAt(extendee: string, number: number): PlacedExtension | undefined {
    return [...this.#extensions.values()].find(
      ({ name, field }) => field.number === number && this.find(field.extendee, scopeOf(name))?.name === extendee
    )
  }
}

/** Searches from the innermost scope outwards. */
function lookUp<Found>(table: ReadonlyMap<string, Found>, name: string, scope: string): Found | undefined {
  if (name.startsWith('.')) return table.get(name.slice(1))
  return table.get(fullName(scope, name)) ?? (scope === '' ? undefined : lookUp(table, name, scopeOf(scope)))
}
