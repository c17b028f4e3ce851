import { invalid, refusing } from '../refusal.ts'
import type { SchemaSource } from '../types.ts'
import { builtInFile } from './built-in.ts'
import { decodeDescriptor } from './descriptor.ts'
import { fromDescriptor } from './from-descriptor.ts'
import { type ProtoFile, regularImportsOf } from './model.ts'
import { OptionCodec } from './option-codec.ts'
import { parseProto } from './parse.ts'
import { printProto } from './print.ts'
import { Symbols, unknownImportText } from './symbols.ts'

/** Distinguishes base64 from `.proto` text, which always contains a space or a semicolon. */
const BASE64 = /^[A-Za-z\d+/\r\n]+={0,2}$/

export interface ProtoSchema {
  readonly file: ProtoFile
  readonly symbols: Symbols
  /** All direct and transitive imports that were found, by path and in dependency order. */
  readonly imported: ReadonlyMap<string, ProtoFile>
  /** True if the schema was given as a descriptor rather than as text. */
  readonly isDescriptor: boolean
}

export function linkProto({ text, references }: SchemaSource, strict: boolean): ProtoSchema {
  const linker = new Linker(new Map(references.map(({ name, text }) => [name, text])), strict)
  // Some registries accept references whose names do not match the imports.
  if (!strict) for (const { name } of references) linker.addImport(name)
  const file = linker.read(text)
  const { imported } = linker
  return {
    file,
    imported,
    symbols: new Symbols([...imported.values(), file], linker.unknownImports),
    isDescriptor: BASE64.test(text.trim())
  }
}

class Linker {
  readonly imported = new Map<string, ProtoFile>()
  /** Only a lenient linker continues after an unknown import. The registry uses a lenient linker for schema lookups. */
  readonly unknownImports: string[] = []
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
    const outline = this.#withImports(fromDescriptor(descriptor, () => []))
    const codec = new OptionCodec(new Symbols([...this.imported.values(), outline]))
    const file = fromDescriptor(descriptor, (options, scope) => codec.decode(options, scope))
    // Schemas are stored as .proto text. A descriptor may contain names that are not valid in a .proto file.
    return refusing('schema', 'The descriptor is not valid as a .proto file', () => parseProto(printProto(file)))
  }

  #withImports(file: ProtoFile): ProtoFile {
    for (const { path, modifier } of file.imports) {
      // Generated code does not contain option imports, so serializers cannot send references for them.
      if (modifier !== 'option' || this.#references.has(path) || builtInFile(path)) this.addImport(path)
    }
    return file
  }

  addImport(path: string): void {
    if (this.#seen.has(path)) return
    this.#seen.add(path)
    const text = this.#references.get(path)
    const file =
      text === undefined ? builtInFile(path) : refusing('schema', `In reference ${path}`, () => this.read(text))
    if (file !== undefined) this.imported.set(path, this.#withImports(file))
    else if (this.#strict) invalid(unknownImportText(path))
    else this.unknownImports.push(path)
  }
}

/** Returns the files that `imports` refer to directly or indirectly. The option imports of those files are skipped. */
export function filesReachedBy({ imported }: ProtoSchema, imports: ProtoFile['imports']): Set<ProtoFile> {
  const filesOf = (some: ProtoFile['imports']) => some.flatMap(({ path }) => imported.get(path) ?? [])
  const files = new Set(filesOf(imports))
  for (const file of files) for (const next of filesOf(regularImportsOf(file))) files.add(next)
  return files
}
