import {
  EnvelopeReader,
  fieldOf,
  limitedJsonOf,
  logicalOf,
  perSchema,
  RecordError,
  resolver,
  type Schema,
  type TypedValue,
  type Value
} from '@gregor/data'
import { parseType, type SqlType } from '../../engine/types.ts'
import { absent, isPayloadRow, schemaOfColumn, withSchemaMember } from '../column-schema.ts'
import { forMessage, type Reads, type TableDefinition } from '../table.ts'
import { wrongType } from './column-reader.ts'

/** Converts values from the schemas that they were written with to the row of a table. */
export class RowResolver {
  /** Describes the first field of the last value that did not fit its column. */
  problem: string | undefined
  /** The type of the last value that carried a Kafka Connect schema. */
  carried: Schema | undefined
  readonly #table: TableDefinition
  readonly #reader: Schema
  readonly #reads: Reads
  readonly #isPayloadRow: boolean
  readonly #resolverOf = perSchema((writer) => this.#compile(writer))
  readonly #envelopes = new EnvelopeReader({
    onMismatch: (path, json) => this.#report(this.#isPayloadRow ? path : ['payload', ...path], json)
  })

  constructor(table: TableDefinition, reads: Reads = () => true) {
    this.#reads = reads
    this.#isPayloadRow = isPayloadRow(table)
    this.#table = table
    this.#reader = readerOf(table)
  }

  /** Returns null for an envelope whose row is null, and `absent` if there is no row. */
  resolve({ schema, value }: TypedValue): Value {
    this.problem = undefined
    return this.#rowOf(schema!, value)
  }

  /** Like `resolve`, but returns undefined unless the bytes are JSON with a valid Kafka Connect schema. */
  resolveJson(bytes: Buffer): Value | undefined {
    this.problem = undefined
    try {
      const { schema, value, schemaText } = this.#envelopes.read(bytes) ?? {}
      if (!schema) return undefined
      this.carried = this.#isPayloadRow ? schema : withSchemaMember(schema)
      return this.#rowOf(this.carried, this.#isPayloadRow ? value! : [schemaText!, value!])
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      return undefined
    }
  }

  #rowOf(schema: Schema, value: Value): Value {
    const { envelope = [] } = this.#table
    try {
      let row = this.#resolverOf(schema)(value)
      for (let depth = 0; depth < envelope.length && row !== null && row !== absent; depth++) row = (row as Value[])[0]!
      if (row === absent) this.problem ??= `the value has no field ${envelope.join('.')}`
      return row
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      this.problem = `the value cannot be decoded: ${error.message}`
      return absent
    }
  }

  #compile(writer: Schema): (value: Value) => Value {
    const { fields, schemas, isDeclared } = this.#table
    const dropsNanos = fields?.some(({ guess }) => guess === 'drops-nanos') === true
    return resolver(writer, readerOf(forMessage(this.#table, writer.name)), {
      // The schema does not tell whether these times have nanoseconds. Any other time that would lose digits is a bad record.
      truncatesTimes: ({ type, name }) =>
        dropsNanos || type === 'struct' || (type === 'string' && (schemas === 'connect' || name === undefined)),
      // A decimal without a scale is a DOUBLE only for lack of a better type, so it must keep its digits.
      roundsFloats: (written) => isDeclared === true || logicalOf(written)?.kind !== 'decimal',
      jsonOf: limitedJsonOf,
      onMismatch: ({ path, reader, json }) => this.#report(path, json, reader)
    })
  }

  /** A field that has no column, or that the query does not read, is not a problem. */
  #report(path: readonly string[], json: string, reader = schemaAt(this.#reader, path)): void {
    const own = path.slice(this.#table.envelope?.length ?? 0)
    // `own` has the names of fields, which are not always those of the columns.
    const isRenamed =
      this.#table.wholeValue !== undefined ||
      this.#table.fields?.some(({ path, names }) => names[0] !== path.at(-1) && own.includes(names[0]!))
    if (reader === undefined || (own.length > 0 && isRenamed !== true && !this.#reads(own))) return
    const name = own.join('.')
    this.problem ??= wrongType(name || (this.#table.wholeValue ? 'value' : 'the value'), reader.doc!, Buffer.from(json))
  }
}

export function rowTypeOf({ columns, wholeValue }: TableDefinition): { type: SqlType; path: string[] } {
  const members = columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  const [only] = members
  return wholeValue && only ? { type: only.type, path: [only.name] } : { type: { kind: 'struct', members }, path: [] }
}

function readerOf(table: TableDefinition): Schema {
  const { type, path } = rowTypeOf(table)
  return (table.envelope ?? []).reduceRight(
    (schema, name): Schema => ({
      type: 'struct',
      optional: true,
      doc: 'an object',
      fields: [{ name, schema, default: absent }]
    }),
    schemaOfColumn(type, table, path)
  )
}

function schemaAt(schema: Schema | undefined, path: readonly string[]): Schema | undefined {
  if (schema === undefined || path.length === 0 || schema.logical?.kind === 'json') return schema
  if (schema.type === 'array') return schemaAt(schema.items, path)
  if (schema.type === 'map') return schemaAt(schema.values, path)
  return schemaAt(fieldOf(schema, [], path[0]!)?.schema ?? undefined, path.slice(1))
}
