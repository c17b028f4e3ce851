import {
  type Field,
  FREE_VALUES_MAX,
  type Json,
  JSON_LENGTH_MAX,
  parseJson,
  type Schema,
  type Value
} from '@gregor/data'
import { isConnect, type ReaderDialect, TOO_MUCH_JSON } from '../language.ts'
import { AVRO_NAMESPACE, shortName } from '../names.ts'
import { attempt, limitExceeded, payloadMismatch } from '../refusal.ts'
import { annotationsOf, type Branch, logicalSchemaOf, scalarSchemaOf } from './annotations.ts'
import { ByteReader } from './binary.ts'
import { encodeAvro, plainBranchOf } from './encode.ts'
import { type AvroType, DEPTH_MAX, type Field as AvroField, nameOf, type RecordType, type UnionType } from './model.ts'

type Read = (input: ByteReader) => Value

interface Mapped {
  readonly schema: Schema
  readonly read: Read
}

const string: AvroType = { kind: 'string', properties: new Map() }

/** Describes a type in the model, and returns the function that reads its next value. */
export function avroReader(type: AvroType, dialect: ReaderDialect): Mapped {
  const mapper = new AvroMapper(dialect)
  const { schema, read } = mapper.map(type)
  return { schema, read: (input) => mapper.readRoot(read, input) }
}

class AvroMapper {
  readonly #dialect: ReaderDialect
  readonly #records = new Map<RecordType, { readonly fields: Field[]; readonly read: Read }>()
  #valuesLeft = 0
  #depth = 0
  /** With nested unions, the same text is checked again at each level. Beyond this limit, branches are just named. */
  #checkedLengthLeft = 0

  constructor(dialect: ReaderDialect) {
    this.#dialect = dialect
  }

  readRoot(read: Read, input: ByteReader): Value {
    this.#valuesLeft = FREE_VALUES_MAX + input.left
    this.#depth = 0
    this.#checkedLengthLeft = JSON_LENGTH_MAX
    return read(input)
  }

  map(type: AvroType, fieldDefault?: Json): Mapped {
    if (type.kind === 'union') return this.#union(type)
    const mapped = this.#branch(type)
    const json = isConnect(this.#dialect) ? (fieldDefault ?? type.properties.get('connect.default')) : undefined
    const fallback = json === undefined ? undefined : this.#valueOf(json, type, mapped.read)
    return fallback === undefined ? mapped : { ...mapped, schema: { ...mapped.schema, default: fallback } }
  }

  #valueOf(json: Json, type: AvroType, read: Read): Value | undefined {
    const value = attempt(() => this.readRoot(read, new ByteReader(encodeAvro(type, json, { isStandardJson: true }))))
    return value.ok ? value.value : undefined
  }

  #branch(type: Branch): Mapped {
    if (type.kind !== 'record' && !('element' in type))
      return { schema: scalarSchemaOf(type, this.#dialect), read: scalarReader(type, this.#dialect === 'exact') }
    const common = { optional: false, ...annotationsOf(type, this.#dialect) }
    if (type.kind === 'record') {
      const { fields, read } = this.#record(type)
      return { schema: { type: 'struct', fields, ...common }, read }
    }
    const entry = type.kind === 'map' ? [string, type.element] : isConnect(this.#dialect) && entryTypesOf(type.element)
    if (entry) {
      const [key, item] = [this.map(entry[0]!), this.map(entry[1]!)]
      return {
        schema: { type: 'map', keys: key.schema, values: item.schema, ...common },
        read: this.#nested((input) => {
          const map = new Map<Value, Value>()
          for (let left = 0; (left ||= this.#blockSize(input)) > 0; left--) map.set(key.read(input), item.read(input))
          return map
        })
      }
    }
    const { schema, read } = this.map(type.element)
    return {
      schema: { type: 'array', items: schema, ...common },
      read: this.#nested((input) => {
        const items: Value[] = []
        for (let left = 0; (left ||= this.#blockSize(input)) > 0; left--) items.push(read(input))
        return items
      })
    }
  }

  #nested(read: Read): Read {
    return (input) => {
      if (++this.#depth > DEPTH_MAX) payloadMismatch(`The data is nested deeper than ${DEPTH_MAX} levels.`)
      const value = read(input)
      this.#depth--
      return value
    }
  }

  #blockSize(input: ByteReader): number {
    const count = input.count()
    // A negative count is followed by the size of the block in bytes.
    if (count < 0) input.integer()
    this.#spend(Math.abs(count))
    return Math.abs(count)
  }

  #spend(values: number): void {
    if ((this.#valuesLeft -= values) < 0) limitExceeded(TOO_MUCH_JSON)
  }

  /** A record is registered before its fields are mapped, because they can refer to it. */
  #record(type: RecordType): { readonly fields: Field[]; readonly read: Read } {
    const known = this.#records.get(type)
    if (known !== undefined) return known
    const readers: Read[] = []
    const read = this.#nested((input) => {
      this.#spend(readers.length)
      return readers.map((readField) => readField(input))
    })
    const fields: Field[] = []
    this.#records.set(type, { fields, read })
    for (const field of type.fields) {
      const mapped = this.map(field.type, field.default)
      readers.push(mapped.read)
      fields.push(this.#field(field, mapped))
    }
    return { fields, read }
  }

  #field({ name, aliases, type, default: json }: AvroField, { schema, read }: Mapped): Field {
    if (isConnect(this.#dialect)) return { name, schema }
    if (json === undefined) return { name, schema, aliases }
    // The default is read on demand, because it can contain a record that is not completely mapped yet.
    const fallback = (): Value => this.#valueOf(json, type, read) ?? null
    return {
      name,
      schema,
      aliases,
      get default() {
        return fallback()
      }
    }
  }

  /** A union of several types becomes a struct with an optional field for each type. */
  #union(union: UnionType): Mapped {
    const present = union.branches.filter(({ kind }) => kind !== 'null') as Branch[]
    const optional = present.length < union.branches.length
    const members = present.map((branch): Mapped => {
      const { schema, read } = this.map(branch)
      const branchName = this.#namerOf(union, branch)
      return { schema: { ...schema, optional: true, ...(branchName && { branchName }) }, read }
    })
    const readers = union.branches.map((branch): Read => {
      const index = present.indexOf(branch as Branch)
      const read = members[index]?.read ?? (() => null)
      if (members.length === 1 || index < 0) return read
      return (input) => {
        this.#spend(members.length)
        return members.map((_, at) => (at === index ? read(input) : null))
      }
    })
    const read: Read = (input) => choose(readers, input.count(), union)(input)
    if (members.length <= 1)
      return { schema: { ...(members[0]?.schema ?? scalarSchemaOf(union, this.#dialect)), optional }, read }
    const fields = members.map(({ schema }, index) => ({ name: shortName(nameOf(present[index]!)), schema }))
    const marker = isConnect(this.#dialect) ? { name: `${AVRO_NAMESPACE}.Union` } : { isUnion: true }
    return { schema: { type: 'struct', ...marker, optional, fields }, read }
  }

  /** A branch is named if the encoder would pick another branch for the plain value, or would reject the value. */
  #namerOf(union: UnionType, branch: Branch): Schema['branchName'] {
    const name = nameOf(branch)
    if (this.#dialect === 'standard') return () => name
    const mayBeMistaken = this.#dialect === 'full' || this.#dialect === 'exact' ? quickTest(union, branch) : undefined
    if (mayBeMistaken === undefined) return undefined
    return (text) => {
      if (!mayBeMistaken(text)) return undefined
      const json = (this.#checkedLengthLeft -= text.length) >= 0 ? parseJson(text) : undefined
      return json?.ok && plainBranchOf(union, json.value) === branch ? undefined : name
    }
  }
}

function scalarReader(type: Branch, isExact: boolean): Read {
  switch (type.kind) {
    case 'boolean':
      return (input) => choose([false, true], input.bytes(1)[0]!, type)
    case 'int':
      return (input) => {
        const value = input.integer()
        return value === (Number(value) | 0) ? value : payloadMismatch('The data contains an int that is out of range.')
      }
    case 'long':
      return (input) => input.integer()
    case 'float':
      return (input) => input.bytes(4).readFloatLE()
    case 'double':
      return (input) => input.bytes(8).readDoubleLE()
    case 'string':
      return (input) => input.string(isExact)
    case 'enum':
      return (input) => choose(type.symbols, input.count(), type)
    case 'bytes':
      return (input) => input.bytes()
    case 'fixed':
      return (input) => input.bytes(type.size)
    default:
      return () => null
  }
}

/** Kafka Connect's converter writes a map whose keys are not strings as an array of entries. */
const entryTypesOf = (type: AvroType): AvroType[] | false =>
  type.kind === 'record' &&
  type.fields.length === 2 &&
  (type.name === `${AVRO_NAMESPACE}.MapEntry` || type.properties.get('connect.internal.type') === 'MapEntry') &&
  type.fields.map((field) => field.type)

const isObject = (type: AvroType): boolean => type.kind === 'map' || (type.kind === 'record' && !logicalSchemaOf(type))

/** Avoids the full check for most values. Returns undefined if no value of the branch can be mistaken. */
function quickTest({ branches }: UnionType, branch: Branch): ((text: string) => boolean) | undefined {
  if (branch.kind === 'array') return undefined
  const others = branches.filter((other) => other !== branch && other.kind !== 'null' && other.kind !== 'array')
  if (others.some((other) => isObject(other) === isObject(branch))) return () => true
  if (!isObject(branch) || (branch.kind === 'record' && branch.fields.length !== 1)) return undefined
  // An object whose only key is the name of a branch looks like a wrapper.
  const starts = branches
    .flatMap((one) => [nameOf(one), shortName(nameOf(one))])
    .map((key) => `{${JSON.stringify(key)}:`)
  return (text) => starts.some((start) => text.startsWith(start))
}

const choose = <Choice>(choices: readonly Choice[], index: number, type: AvroType): Choice =>
  choices[index] ??
  payloadMismatch(`The data contains the index ${index}, but its ${nameOf(type)} has only ${choices.length} choices.`)
