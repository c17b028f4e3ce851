import { type Opened, perSchema, type Schema, tagName } from '@gregor/data'
import type { PayloadCodec } from '@gregor/schemas/engine'
import { SqlError } from '../../sql-error.ts'
import { readsFieldOf } from '../../syntax/reads-field.ts'
import { kindOfType } from '../declared/conflicts.ts'
import { messagesOf } from '../messages.ts'
import { changesIn, type FieldChange, widerType } from '../schema-changes.ts'
import { type KnownSchemas, mappingOf, type Reads, type TableDefinition } from '../table.ts'

/** A record needs a wider type for the field at `path`, which includes the table's envelope. */
export class SchemaOutgrown extends SqlError {
  readonly path: readonly string[]
  readonly type: string

  constructor(message: string, path: readonly string[], type: string) {
    super('invalid', message)
    this.path = path
    this.type = type
  }
}

export interface WrittenRecord {
  readonly partition: number
  readonly offset: number
  /** Undefined if the record carries its schema. */
  readonly opened: Opened<PayloadCodec> | undefined
  /** What did not fit the columns, if anything. */
  readonly problem: string | undefined
}

/** A column that is decoded although the text does not name it, as in NATURAL JOIN, is read as a whole. */
export function readsOf({ select }: KnownSchemas, isDecoded: (column: string) => boolean): Reads {
  const isNamed = readsFieldOf(select)
  return (path) => isDecoded(path[0]!) && (isNamed(path) || !isNamed(path.slice(0, 1)))
}

/** Stops a continuous query before a record whose schema no longer has a column that the query reads. */
export class SchemaGuard {
  readonly #table: TableDefinition
  readonly #known: KnownSchemas
  readonly #tags: ReadonlySet<number | string>
  readonly #changesOf: (writer: Schema) => readonly FieldChange[]

  constructor(table: TableDefinition, known: KnownSchemas, reads: Reads) {
    this.#table = table
    this.#known = known
    this.#tags = new Set(known.tags)
    const wasLacking = (path: readonly string[]): boolean =>
      known.lacking.some((lacking) => lacking.every((name, at) => this.#rawPath(path)[at] === name))
    this.#changesOf = perSchema((writer) =>
      changesIn(writer, table).filter(({ path, writtenType }) => reads(path) && (writtenType ?? !wasLacking(path)))
    )
  }

  /** Whether both the record and its schema came after the query. */
  isNew({ partition, offset, opened }: WrittenRecord): boolean {
    return offset >= (this.#known.ends[partition] ?? 0) && !(opened && this.#tags.has(tagName(opened.tag)))
  }

  /** Throws if the query must not go on. Returns a problem if only this record is wrong. */
  check(writer: Schema, record: WrittenRecord): string | undefined {
    const { partition, offset, opened, problem } = record
    const changes = this.#changesOf(writer)
    if (changes.length === 0) return undefined
    const tag = opened && tagName(opened.tag)
    const isNew = this.isNew(record)
    const isForeign = this.#isForeign(writer)
    const { topic, isDeclared } = this.#table
    const subject = `The schema ${tag === undefined ? '' : `${tag} `}of the record at offset ${offset} of ${topic}-${partition}`
    for (const { path, columnType, writtenType } of changes) {
      const name = path.join('.')
      if (writtenType === undefined) {
        if (!isNew || this.#belongsElsewhere(path, writer, opened)) continue
        if (isForeign) return `its schema describes another kind of record, which has no field ${name}`
        throw new SqlError('invalid', `${subject} has no field ${name}, which the query reads. ${lostRemedy}`)
      }
      // A DOUBLE always fits a FLOAT column, because it is rounded.
      if (isForeign || (problem === undefined && (isDeclared || columnType !== 'FLOAT'))) continue
      const reason = `${subject} has the type ${writtenType} for ${name}, which the query reads as ${columnType}.`
      const wider = isDeclared ? undefined : widerType(columnType, writtenType)
      if (wider !== undefined && wider !== columnType) throw new SchemaOutgrown(reason, this.#rawPath(path), wider)
      const isRetyped = isDeclared ? kindOfType(columnType) !== kindOfType(writtenType) : wider === undefined
      if (isNew && isRetyped && problem?.startsWith(`${name} must be`))
        throw new SqlError('invalid', `${reason} ${retypedRemedy}`)
    }
    return undefined
  }

  #rawPath(path: readonly string[]): string[] {
    return [...(this.#table.envelope ?? []), ...path]
  }

  /** One record of another application must not stop the query. */
  #isForeign(writer: Schema): boolean {
    const { names } = this.#known
    return writer.name !== undefined && names.length > 0 && !names.includes(writer.name)
  }

  /** Whether the column comes from another Protobuf message, which the schema still has. */
  #belongsElsewhere(path: readonly string[], writer: Schema, opened: WrittenRecord['opened']): boolean {
    const owner = mappingOf(this.#table, path)?.message ?? this.#table.message
    if (owner === undefined || owner === writer.name || opened?.kind !== 'framed') return false
    return opened.codec.type === 'PROTOBUF' && messagesOf(opened.codec).some(({ name }) => name === owner)
  }
}

const lostRemedy =
  'Change the query with CREATE OR REPLACE. To read the field as NULL in such records, declare it with CREATE TABLE first.'
const retypedRemedy =
  'Declare a type that holds both with CREATE TABLE, such as JSON, and change the query with CREATE OR REPLACE.'
