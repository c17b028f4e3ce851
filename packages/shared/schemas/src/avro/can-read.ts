import { listText } from '@gregor/base/format'
import type { Comparison, Finding } from '../language.ts'
import { shortName } from '../names.ts'
import { ComparisonCache } from '../comparison-cache.ts'
import {
  type AvroSchema,
  type AvroType,
  type EnumType,
  type NamedType,
  nameOf,
  type RecordType,
  type UnionType
} from './model.ts'

/** For each reader type, the writer types that can be promoted to it. */
const promotions: Partial<Record<AvroType['kind'], readonly AvroType['kind'][]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  string: ['bytes'],
  bytes: ['string']
}

/** Implements the "Schema Resolution" section of the Avro specification. */
export function canReadAvro(reader: AvroSchema, writer: AvroSchema, comparison: Comparison): readonly Finding[] {
  return new Resolution(comparison).read(reader.root, writer.root, 'the top level')
}

class Resolution {
  readonly #comparison: Comparison
  readonly #pairs = new ComparisonCache()

  constructor(comparison: Comparison) {
    this.#comparison = comparison
  }

  read(reader: AvroType, writer: AvroType, path: string): readonly Finding[] {
    this.#comparison.budget.spend()
    if (writer.kind === 'union') return writer.branches.flatMap((branch) => this.read(reader, branch, path))
    if (reader.kind === 'union') return this.#union(reader, writer, path)
    if (!matches(reader, writer)) return [this.#mismatch(reader, writer, path)]
    if ('element' in reader && 'element' in writer) return this.read(reader.element, writer.element, `${path}[]`)
    if ('name' in reader && 'name' in writer)
      return this.#pairs.compare([reader, writer], () => this.#named(reader, writer))
    return []
  }

  #union(reader: UnionType, writer: AvroType, path: string): readonly Finding[] {
    const { readerName, writerName, readerIsNew } = this.#comparison
    // The reader prefers the branch that has the same name as the writer's type, even if another branch matches.
    const same = reader.branches.find((branch) => branch.kind === writer.kind && nameOf(branch) === nameOf(writer))
    const candidates = same === undefined ? reader.branches.filter((branch) => matches(branch, writer)) : [same]
    const results = candidates.map((branch) => this.read(branch, writer, path))
    if (results[0] !== undefined) return results.find((findings) => findings.length === 0) ?? results[0]
    const advice = readerIsNew ? 'Keep that type in the union.' : 'Use a new field for that type.'
    const text = `At ${path}, ${writerName} may write ${nameOf(writer)}, which is missing from the union in ${readerName}. ${advice}`
    return [{ code: 'MISSING_UNION_BRANCH', text }]
  }

  #mismatch(reader: AvroType, writer: AvroType, path: string): Finding {
    const { readerName, writerName, readerIsNew } = this.#comparison
    const fact = `At ${path}, ${writerName} writes ${nameOf(writer)}, which ${readerName} cannot read as ${nameOf(reader)}.`
    if (reader.kind !== writer.kind) {
      return { code: 'TYPE_MISMATCH', text: `${fact} Keep the old type, or add a new field with the new type.` }
    }
    const advice = readerIsNew ? `Keep the name, or add "aliases": ["${nameOf(writer)}"].` : 'Keep the name.'
    return { code: 'NAME_MISMATCH', text: `${fact} ${advice}` }
  }

  #named(reader: NamedType, writer: NamedType): readonly Finding[] {
    if (reader.kind === 'record') return this.#record(reader, writer as typeof reader)
    if (reader.kind === 'enum') return this.#enum(reader, writer as typeof reader)
    const { readerName, writerName } = this.#comparison
    const { size } = writer as typeof reader
    if (reader.size === size) return []
    const text = `The type ${reader.name} has ${size} bytes in ${writerName} and ${reader.size} in ${readerName}. Keep its size.`
    return [{ code: 'FIXED_SIZE_MISMATCH', text }]
  }

  #record(reader: RecordType, writer: RecordType): Finding[] {
    const { readerName, writerName, readerIsNew } = this.#comparison
    const written = new Map(writer.fields.map(({ name, type }) => [name, type]))
    return reader.fields.flatMap((field) => {
      const path = `${shortName(reader.name)}.${field.name}`
      const name = [field.name, ...field.aliases].find((name) => written.has(name))
      if (name !== undefined) return this.read(field.type, written.get(name)!, path)
      if (field.default !== undefined) return []
      const advice = readerIsNew
        ? 'Give it a default, or an alias if it was renamed.'
        : 'Keep the field: only a field with a default can be removed.'
      const text = `The field ${path} has no default in ${readerName}, and ${writerName} does not write it. ${advice}`
      return [{ code: 'READER_FIELD_MISSING_DEFAULT_VALUE', text }]
    })
  }

  #enum(reader: EnumType, writer: EnumType): Finding[] {
    const { readerName, writerName, readerIsNew } = this.#comparison
    const known = new Set(reader.symbols)
    const missing = writer.symbols.filter((symbol) => !known.has(symbol))
    if (missing.length === 0 || (reader.default !== undefined && known.has(reader.default))) return []
    const advice = readerIsNew
      ? 'Keep all symbols, or give the enum a default.'
      : 'Symbols can be added to an enum only if it already has a default.'
    const text = `The enum ${reader.name} in ${readerName} is missing ${listText(missing)}, which ${writerName} may write. ${advice}`
    return [{ code: 'MISSING_ENUM_SYMBOLS', text }]
  }
}

/** Whether the two types match by kind and name, without comparing their contents. Namespaces are ignored. */
function matches(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind) return promotions[reader.kind]?.includes(writer.kind) ?? false
  if (!('name' in reader)) return true
  return shortName(reader.name) === shortName(nameOf(writer)) || reader.aliases.includes(nameOf(writer))
}
