export const schemaTypes = ['JSON', 'PROTOBUF', 'AVRO'] as const
export type SchemaType = (typeof schemaTypes)[number]

export interface Payload {
  /** The encoded data, without the schema id prefix and message indexes. */
  readonly bytes: Uint8Array
  /** Protobuf only: the message indexes. Defaults to the first message. */
  readonly indexes?: readonly number[] | undefined
}

const ID_MAGIC = 0
const ID_END = 5
const GUID_MAGIC = 1
const GUID_END = 17
/** The maximum number of message indexes. Real messages are never nested this deeply. */
const INDEXES_MAX = 100
/** A four-byte varint is large enough for the message count of any schema. */
const VARINT_BYTES_MAX = 4

/** A record can identify its schema in these headers instead of in a payload prefix. */
export const schemaHeaders = { key: '__key_schema_id', value: '__value_schema_id' } as const

export type SchemaTag = { readonly id: number } | { readonly guid: string }

export const tagName = (tag: SchemaTag): number | string => ('id' in tag ? tag.id : tag.guid)

/** Returns the value of the header that identifies the schema of a record's key or value. */
export const schemaHeaderOf = <Bytes>(
  { headers }: { readonly headers?: readonly { readonly key: string; readonly value: Bytes | null }[] | undefined },
  part: keyof typeof schemaHeaders
): Bytes | undefined => headers?.findLast(({ key }) => key === schemaHeaders[part])?.value ?? undefined

/**
 * Returns the schema that a key or value refers to. `header` is the value of the matching header in `schemaHeaders`.
 * The header takes precedence over a schema prefix in the data. Unrelated data can look like such a prefix by chance.
 */
export function readSchemaTag(data: Uint8Array, header?: Uint8Array | null): SchemaTag | undefined {
  const bytes = header ?? data
  const end = endOfTag(bytes)
  if (end === undefined) return undefined
  if (end === GUID_END) return { guid: guidOfBytes(bytes.subarray(1, end)) }
  return { id: (bytes[1]! << 24) | (bytes[2]! << 16) | (bytes[3]! << 8) | bytes[4]! }
}

/** Extracts the payload of a key or value. Returns undefined if the tag or the indexes are malformed. */
export function readPayload(type: SchemaType, data: Uint8Array, header?: Uint8Array | null): Payload | undefined {
  const tagged = header ?? data
  const end = endOfTag(tagged)
  if (end === undefined) return undefined
  const payload = type === 'PROTOBUF' ? readIndexes(tagged, end) : { bytes: tagged.subarray(end) }
  return payload && header ? { ...payload, bytes: data } : payload
}

/** Frames a key or value the same way that serializers do. A Protobuf payload must have message indexes. */
export function framePayload(id: number, { bytes, indexes }: Payload): Buffer {
  const prefix = Buffer.alloc(ID_END, ID_MAGIC)
  prefix.writeInt32BE(id, 1)
  return Buffer.concat([prefix, Uint8Array.from(indexes === undefined ? [] : indexBytes(indexes)), bytes])
}

function endOfTag(bytes: Uint8Array): number | undefined {
  if (bytes[0] === ID_MAGIC && bytes.length >= ID_END) return ID_END
  return bytes[0] === GUID_MAGIC && bytes.length >= GUID_END ? GUID_END : undefined
}

function readIndexes(bytes: Uint8Array, start: number): Payload | undefined {
  let at = start
  /** Reads a zigzag varint. Returns -1 if it is negative, too long or truncated. */
  const next = (): number => {
    let zigzag = 0
    for (let length = 0; length < VARINT_BYTES_MAX && at < bytes.length; length++) {
      const byte = bytes[at++]!
      zigzag |= (byte & 0x7f) << (7 * length)
      if (byte < 0x80) return zigzag % 2 === 0 ? zigzag / 2 : -1
    }
    return -1
  }
  const count = next()
  if (count < 0 || count > INDEXES_MAX) return undefined
  const indexes = count === 0 ? [0] : Array.from({ length: count }, next)
  return indexes.includes(-1) ? undefined : { bytes: bytes.subarray(at), indexes }
}

function indexBytes(indexes: readonly number[]): number[] {
  if (indexes.length === 1 && indexes[0] === 0) return [0]
  return [indexes.length, ...indexes].flatMap((index) => varint(index * 2))
}

const varint = (value: number): number[] => (value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)])

export const guidOfBytes = (bytes: Uint8Array): string =>
  Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
