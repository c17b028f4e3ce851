import { groupBy } from '@gregor/base'
import { listText } from '@gregor/base/format'
import type { Comparison, Finding } from '../language.ts'
import { featureOf, isDelimited } from './features.ts'
import type { ProtoSchema } from './link.ts'
import { allMessages, entryNameOf, entryOf, type Field, isMapEntry, type Message } from './model.ts'
import type { MessageType, Symbols, Type } from './symbols.ts'

/** Types in the same group are wire-compatible with each other. */
const groups = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64']
]

/** Rejects the same changes as other registries. Warns about any other change that can break readers. */
export function canReadProto(reader: ProtoSchema, writer: ProtoSchema, comparison: Comparison): Finding[] {
  return new Difference(reader, writer, comparison).findings()
}

class Difference {
  readonly #reader: ProtoSchema
  readonly #writer: ProtoSchema
  readonly #comparison: Comparison
  readonly #findings: Finding[] = []
  /** The message pairs to compare, keyed by reader and writer name. Imported messages are added when referenced. */
  readonly #pairs = new Map<string, [MessageType, MessageType]>()

  constructor(reader: ProtoSchema, writer: ProtoSchema, comparison: Comparison) {
    this.#reader = reader
    this.#writer = writer
    this.#comparison = comparison
  }

  findings(): Finding[] {
    const [read, written] = [this.#reader.file.package, this.#writer.file.package]
    if (read !== written) {
      return [
        {
          code: 'PACKAGE_CHANGED',
          text: `The package ${this.#differs(`"${read}"`, `"${written}"`)}. Keep it, or use another subject.`
        }
      ]
    }
    this.#pairMessages()
    for (const [reader, writer] of this.#pairs.values()) {
      this.#fields(reader, writer)
      this.#removedFromOneofs(reader.name, reader.message, writer.message)
      this.#movedToOneofs(reader.name, reader.message, writer.message)
    }
    return this.#findings
  }

  #pairMessages(): void {
    const { readerName, writerName, readerIsNew } = this.#comparison
    const advice = readerIsNew
      ? 'Keep it, because existing records may contain it.'
      : 'The compatibility level BACKWARD_TRANSITIVE allows new messages.'
    for (const { name, message } of allMessages(this.#writer.file)) {
      if (isMapEntry(message)) continue
      const reader = this.#reader.symbols.find(`.${name}`)
      if (reader?.kind === 'message') this.#pair(reader, { kind: 'message', name, message, file: this.#writer.file })
      else
        this.#reject('MESSAGE_REMOVED', `The message ${name} is in ${writerName}, but not in ${readerName}. ${advice}`)
    }
  }

  #pair(reader: MessageType, writer: MessageType): void {
    this.#pairs.set(`${reader.name} ${writer.name}`, [reader, writer])
  }

  #fields(reader: MessageType, writer: MessageType): void {
    const { readerName, writerName, budget } = this.#comparison
    const [read, written] = [byNumber(reader.message), byNumber(writer.message)]
    const numbers = new Map(writer.message.fields.map(({ name, number }) => [name, number]))
    for (const field of reader.message.fields) {
      budget.spend()
      const subject = `The field ${reader.name}.${field.name}`
      const other = written.get(field.number)
      const number = numbers.get(field.name) ?? field.number
      if (isRequired(field) && !(other && isRequired(other))) {
        this.#reject(
          'REQUIRED_FIELD_ADDED',
          `${subject} is required in ${readerName}, but not in ${writerName}. Only optional fields can be added or removed.`
        )
      }
      if (number !== field.number) {
        this.#warn(
          'FIELD_NUMBER_CHANGED',
          `${subject} ${this.#differs(`number ${field.number}`, `number ${number}`)}, so its values would be lost.`
        )
      }
      if (other === undefined) continue
      const type = typeOf(field, reader, this.#reader.symbols)
      const otherType = typeOf(other, writer, this.#writer.symbols)
      this.#types(subject, type, otherType)
      if (type.kind === 'message' && otherType.kind === 'message')
        this.#encodings(subject, encodingOf(field, reader, type), encodingOf(other, writer, otherType))
      this.#labelsAndNames(subject, field, other, type)
    }
    for (const { name } of writer.message.fields.filter((field) => isRequired(field) && !read.has(field.number))) {
      this.#reject(
        'REQUIRED_FIELD_REMOVED',
        `The field ${writer.name}.${name} is required in ${writerName}, but missing from ${readerName}. Only optional fields can be added or removed.`
      )
    }
  }

  #types(subject: string, reader: Type, writer: Type): void {
    const reject = (code: string) =>
      this.#reject(
        code,
        `${subject} ${this.#differs(reader.name, writer.name)}. Keep its type, or add a field with a new number.`
      )
    if (reader.kind === 'message' && writer.kind === 'message') {
      const isMap = isMapEntry(reader.message) && isMapEntry(writer.message)
      const isMoved = reader.name !== writer.name && nameInPackage(reader) === nameInPackage(writer)
      if (isMoved && !isMap) {
        this.#warn(
          'FIELD_TYPE_PACKAGE_CHANGED',
          `${subject} ${this.#differs(reader.name, writer.name)}, so the generated code differs.`
        )
      }
      if (reader.name === writer.name || isMoved || isMap) this.#pair(reader, writer)
      else reject('FIELD_NAMED_TYPE_CHANGED')
    } else if (reader.kind === 'message' || writer.kind === 'message') reject('FIELD_KIND_CHANGED')
    else if (groupOf(reader) !== groupOf(writer)) reject('FIELD_SCALAR_KIND_CHANGED')
  }

  #encodings(subject: string, reader: string, writer: string): void {
    if (reader === writer) return
    this.#reject(
      'FIELD_KIND_CHANGED',
      `${subject} ${this.#differs(reader, writer)}. Keep its encoding, or add a field with a new number.`
    )
  }

  #labelsAndNames(subject: string, reader: Field, writer: Field, type: Type): void {
    if (reader.name !== writer.name) {
      this.#warn(
        'FIELD_NAME_CHANGED',
        `${subject} is named ${writer.name} in ${this.#comparison.writerName}, so the JSON encodings differ.`
      )
    }
    const isNumeric = type.kind !== 'message' && groupOf(type) !== 'string'
    if (!isNumeric || (reader.label === 'repeated') === (writer.label === 'repeated')) return
    const text =
      `${subject} ${this.#differs(reader.label ?? 'singular', writer.label ?? 'singular')}. ` +
      'Repeated numeric fields are encoded differently, so add a field with a new field number.'
    if (reader.label !== undefined && writer.label !== undefined) this.#reject('FIELD_NUMERIC_LABEL_CHANGED', text)
    else this.#warn('FIELD_NUMERIC_LABEL_CHANGED', text)
  }

  /** A oneof can be removed as a whole. If its name or one of its fields remains, all of its fields must remain. */
  #removedFromOneofs(owner: string, reader: Message, writer: Message): void {
    const { readerName, writerName, readerIsNew } = this.#comparison
    const read = byNumber(reader)
    const names = new Set(reader.oneofs.map(({ name }) => name))
    const advice = readerIsNew
      ? 'Keep its fields.'
      : 'The compatibility level BACKWARD_TRANSITIVE allows new fields in a oneof.'
    for (const [oneof, fields] of groupBy(writer.fields, (field) => field.oneof)) {
      const lost = fields.filter(({ number }) => !read.has(number))
      if (oneof === undefined || lost.length === 0 || (lost.length === fields.length && !names.has(oneof))) continue
      this.#reject(
        'ONEOF_FIELD_REMOVED',
        `The oneof ${owner}.${oneof} has ${namesOf(lost)} in ${writerName}, but not in ${readerName}. ${advice}`
      )
    }
  }

  #movedToOneofs(owner: string, reader: Message, writer: Message): void {
    const { readerName, writerName } = this.#comparison
    const written = byNumber(writer)
    for (const [oneof, fields] of groupBy(reader.fields, (field) => field.oneof)) {
      if (oneof === undefined) continue
      const subject = `The oneof ${owner}.${oneof} in ${readerName}`
      const known = fields.flatMap(({ number }) => written.get(number) ?? [])
      if (new Set(known.map((field) => field.oneof ?? field.number)).size > 1) {
        const moved = known.filter((field) => field.oneof === undefined)
        const code = moved.length > 1 ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF'
        this.#reject(
          code,
          `${subject} can hold only one of ${namesOf(known)}, but ${writerName} may set several of them. Do not move these fields into the oneof.`
        )
      }
    }
  }

  #differs(read: string, written: string): string {
    const { readerName, writerName, readerIsNew } = this.#comparison
    const sides = [`${read} in ${readerName}`, `${written} in ${writerName}`]
    return `is ${(readerIsNew ? sides.toReversed() : sides).join(' and ')}`
  }

  #reject(code: string, text: string): void {
    this.#findings.push({ code, text })
  }

  #warn(code: string, text: string): void {
    this.#findings.push({ code, text, isWarning: true })
  }
}

function typeOf(field: Field, { name: scope, file }: MessageType, symbols: Symbols): Type {
  if (field.keyType === undefined) return symbols.type(field.type, scope)
  return { kind: 'message', name: `${scope}.${entryNameOf(field.name)}`, message: entryOf(field), file }
}

/** Maps and their values always have a length prefix. */
const encodingOf = (field: Field, owner: MessageType, type: MessageType): string =>
  isDelimited(field, owner.file) && !isMapEntry(owner.message) && !isMapEntry(type.message)
    ? 'delimited (a group)'
    : 'length-prefixed'

const nameInPackage = ({ name, file }: MessageType): string =>
  file.package === '' ? name : name.slice(file.package.length + 1)

function groupOf({ kind, name }: Type): string {
  return groups.find((group) => group.includes(kind === 'enum' ? kind : name))?.[0] ?? name
}

const isRequired = (field: Field): boolean =>
  field.label === 'required' || featureOf('field_presence', field) === 'LEGACY_REQUIRED'
const byNumber = ({ fields }: Message): Map<number, Field> => new Map(fields.map((field) => [field.number, field]))
const namesOf = (fields: readonly Field[]): string => listText(fields.map(({ name }) => name))
