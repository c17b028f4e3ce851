import { fullName, scopeOf } from '../names.ts'
import { invalid } from '../refusal.ts'
import { allScopes, type Enum, type Extension, type Message, type ProtoFile, scalarTypes } from './model.ts'

export interface MessageType {
  readonly kind: 'message'
  readonly name: string
  readonly message: Message
  readonly file: ProtoFile
}

export type Type =
  | MessageType
  | { readonly kind: 'enum'; readonly name: string; readonly enum: Enum; readonly file: ProtoFile }
  | { readonly kind: 'scalar'; readonly name: string }

export interface PlacedExtension {
  readonly name: string
  readonly field: Extension
  readonly file: ProtoFile
}

/** The types and extensions of a set of files, by full name. If a name is defined twice, the later definition wins. */
export class Symbols {
  readonly #types = new Map<string, Type>()
  readonly #extensions = new Map<string, PlacedExtension>()
  #extensionsByNumber: Map<string, PlacedExtension> | undefined
  readonly #unknownImports: readonly string[]

  constructor(files: Iterable<ProtoFile>, unknownImports: readonly string[] = []) {
    this.#unknownImports = unknownImports
    for (const file of files) this.#add(file)
  }

  #add(file: ProtoFile): void {
    for (const [scopeName, scope] of allScopes(file)) {
      if ('fields' in scope) this.#types.set(scopeName, { kind: 'message', name: scopeName, message: scope, file })
      for (const type of scope.enums) {
        const name = fullName(scopeName, type.name)
        this.#types.set(name, { kind: 'enum', name, enum: type, file })
      }
      for (const field of scope.extensions) {
        const name = fullName(scopeName, field.name)
        this.#extensions.set(name, { name, field, file })
      }
    }
  }

  find(name: string, scope = ''): Type | undefined {
    return scalarTypes.has(name) ? { kind: 'scalar', name } : lookUp(this.#types, name, scope)
  }

  type(name: string, scope: string): Type {
    const user = scope === '' ? 'the file' : scope
    const found = this.find(name, scope)
    if (found !== undefined) return found
    const [path] = this.#unknownImports
    const advice = path === undefined ? 'Define the type, or import the file that defines it.' : unknownImportText(path)
    return invalid(`The type "${name}" is not defined, but ${user} uses it. ${advice}`)
  }

  absolute(name: string, scope: string): string {
    return scalarTypes.has(name) ? name : `.${this.type(name, scope).name}`
  }

  extension(name: string, scope: string): PlacedExtension | undefined {
    return lookUp(this.#extensions, name, scope)
  }

  extensionAt(extendee: string, number: number): PlacedExtension | undefined {
    this.#extensionsByNumber ??= new Map(
      [...this.#extensions.values()].toReversed().map((one) => [`${this.extendeeOf(one)} ${one.field.number}`, one])
    )
    return this.#extensionsByNumber.get(`${extendee} ${number}`)
  }

  extendeeOf({ name, field }: PlacedExtension): string | undefined {
    return this.find(field.extendee, scopeOf(name))?.name
  }
}

/** Searches from the innermost scope outwards. */
function lookUp<Found>(table: ReadonlyMap<string, Found>, name: string, scope: string): Found | undefined {
  if (name.startsWith('.')) return table.get(name.slice(1))
  return table.get(fullName(scope, name)) ?? (scope === '' ? undefined : lookUp(table, name, scopeOf(scope)))
}

export const unknownImportText = (path: string): string =>
  `The import "${path}" is unknown. Register that file, and list it under this name in "references".`
