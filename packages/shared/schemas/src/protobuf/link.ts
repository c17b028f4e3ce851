import { invalid, refusing } from '../refusal.ts'
import type { SchemaSource } from '../types.ts'
import { builtInFile } from './built-in.ts'
import { decodeDescriptor } from './descriptor.ts'
import { fromDescriptor } from './from-descriptor.ts'
import type { ProtoFile } from './model.ts'
import { parseProto } from './parse.ts'
import { printProto } from './print.ts'
import { Symbols } from './symbols.ts'

/** Distinguishes base64 from `.proto` text, which always contains a space or a semicolon. */
const BASE64 = /^[A-Za-z\d+/\r\n]+={0,2}$/

export interface ProtoSchema {
  readonly file: ProtoFile
  /** All direct and transitive imports, in dependency order. */
  readonly imported: readonly ProtoFile[]
  readonly symbols: Symbols
}

export function linkProto({ text, references }: SchemaSource, strict: boolean): ProtoSchema {
  const linker = new Linker(new Map(references.map(({ name, text }) => [name, text])), strict)
  // Some registries accept references whose names do not match the imports.
  if (!strict) for (const { name } of references) linker.addImport(name)
  const file = linker.read(text)
  return { file, imported: linker.imported, symbols: new Symbols([...linker.imported, file]) }
}

class Linker {
  readonly imported: ProtoFile[] = []
  readonly #seen = new Set<string>()
  readonly #references: ReadonlyMap<string, string>
  readonly #strict: boolean

  constructor(references: ReadonlyMap<string, string>, strict: boolean) {
    this.#references = references
    this.#strict = strict
  }

  read(text: string): ProtoFile {
    if (text.trim() === '') invalid('The schema is empty.')
    if (!BASE64.test(text.trim())) return this.#withImports(parseProto(text))
    const descriptor = decodeDescriptor(Buffer.from(text, 'base64'))
    // A file can define its own custom options, so the first pass ignores options and only collects the types.
    const outline = this.#withImports(fromDescriptor(descriptor, new Symbols([])))
    const file = fromDescriptor(descriptor, new Symbols([...this.imported, outline]))
    // Schemas are stored as .proto text. A descriptor may contain names that are not valid in a .proto file.
    return refusing('schema', 'The descriptor is not valid as a .proto file', () => parseProto(printProto(file)))
  }

  #withImports(file: ProtoFile): ProtoFile {
    for (const { path } of file.imports) this.addImport(path)
    return file
  }

  addImport(path: string): void {
    if (this.#seen.has(path)) return
    this.#seen.add(path)
    const text = this.#references.get(path)
    const file =
      text === undefined ? builtInFile(path) : refusing('schema', `In reference ${path}`, () => this.read(text))
    if (file !== undefined) this.imported.push(this.#withImports(file))
    else if (this.#strict)
      invalid(`The import "${path}" is unknown. Register that file, and list it under this name in "references".`)
  }
}
