import { debeziumTypes } from '@gregor/data'
import { type ColumnType, type Fidelity, fieldsOf, lossy, named, optional, plain, unfit } from './column-type.ts'

const unescaped = (text: string): string => text.replaceAll(/\\(.)/gs, '$1')

export function arrayType(element: ColumnType, fidelity: Fidelity): ColumnType {
  // Debezium's schema for an array of enums does not allow NULL elements.
  const hasNulls = fidelity === 'exact' || element.schema.name !== debeziumTypes.enum
  const schema = hasNulls ? optional(element.schema) : element.schema
  const absent = () => (hasNulls ? null : unfit('a NULL in an array of enums'))
  const parse = (text: string) => {
    const items = text.slice(text.indexOf('{') + 1, -1)
    if (items.startsWith('{')) unfit('an array with several dimensions')
    // An array whose first index is not 1 starts with its bounds, as in `[0:1]={1,2}`.
    if (text.startsWith('[') && fidelity !== 'lossy')
      (fidelity === 'exact' ? unfit : lossy)('an array whose first index is not 1')
    return Array.from(items.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"|[^,]+/gs), ([bare, quoted]) =>
      bare === 'NULL' ? absent() : element.parse(quoted === undefined ? bare : unescaped(quoted))
    )
  }
  return { schema: { type: 'array', optional: false, items: schema }, parse, zero: [] }
}

const hstoreEntries = (text: string) =>
  Array.from(
    text.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"=>(?:NULL|"([^"\\]*(?:\\.[^"\\]*)*)")/gs),
    ([, key, value]) => [unescaped(key!), value === undefined ? null : unescaped(value)] as const
  )

export function hstoreType(mode: string): ColumnType {
  if (mode === 'map')
    return {
      schema: { type: 'map', optional: false, keys: plain('string'), values: optional(plain('string')) },
      parse: (text) => new Map(hstoreEntries(text)),
      zero: new Map()
    }
  const member = (entry: readonly (string | null)[]) => entry.map((part) => JSON.stringify(part)).join(':')
  return {
    schema: named('string', debeziumTypes.json),
    parse: (text) => `{${hstoreEntries(text).map(member).join(',')}}`,
    zero: '{}'
  }
}

/** Returns the point in the well-known binary format (WKB), little-endian. */
function pointBytes(x: number, y: number): Buffer {
  const bytes = Buffer.alloc(21)
  bytes.set([1, 1])
  bytes.writeDoubleLE(x, 5)
  bytes.writeDoubleLE(y, 13)
  return bytes
}

const srid = optional(plain('int32'))

export const pointType: ColumnType = {
  schema: {
    type: 'struct',
    optional: false,
    name: debeziumTypes.point,
    version: 1,
    doc: 'Geometry (POINT)',
    fields: fieldsOf({ x: plain('float64'), y: plain('float64'), wkb: optional(plain('bytes')), srid })
  },
  parse: (text) => {
    const [x, y] = text.slice(1, -1).split(',').map(Number) as [number, number]
    return [x, y, pointBytes(x, y), null]
  },
  zero: [0, 0, pointBytes(0, 0), null]
}

const HAS_SRID = 0x20_00_00_00

/** PostGIS prints its values as extended WKB in hexadecimal. */
export const geometryType = (name: 'Geometry' | 'Geography'): ColumnType => ({
  schema: {
    type: 'struct',
    optional: true,
    name: name === 'Geometry' ? debeziumTypes.geometry : debeziumTypes.geography,
    version: 2,
    doc: name,
    fields: fieldsOf({
      wkb: plain('bytes'),
      srid,
      extensions: { type: 'map', optional: true, keys: plain('string'), values: plain('string') }
    })
  },
  parse: (text) => {
    const bytes = Buffer.from(text, 'hex')
    const word = (at: number) => (bytes[0] === 1 ? bytes.readInt32LE(at) : bytes.readInt32BE(at))
    return [bytes, word(1) & HAS_SRID ? word(5) : null, null]
  },
  zero: null
})

export function binaryType(mode: string, bytesOf: (text: string) => Buffer): ColumnType {
  if (mode === 'bytes') return { schema: plain('bytes'), parse: bytesOf, zero: new Uint8Array() }
  const parse = (text: string) => {
    const encoded = bytesOf(text).toString(mode === 'hex' ? 'hex' : 'base64')
    // Unlike Node's base64url, Java's keeps the padding.
    return mode === 'base64-url-safe' ? encoded.replaceAll('+', '-').replaceAll('/', '_') : encoded
  }
  return { schema: plain('string'), parse, zero: '' }
}
