/** Decodes the streaming replication protocol, and within it version 1 of PostgreSQL's `pgoutput` format. */

/** A row's values as text. Undefined stands for a large (TOASTed) value that an update did not change. */
export type Tuple = readonly (string | null | undefined)[]

interface RelationColumn {
  readonly name: string
  readonly typeOid: number
  readonly typeModifier: number
  readonly isIdentity: boolean
}

export interface Relation {
  readonly tag: 'relation'
  readonly oid: number
  readonly schema: string
  readonly name: string
  readonly hasFullIdentity: boolean
  readonly columns: readonly RelationColumn[]
}

export interface RowChange {
  readonly tag: 'INSERT' | 'UPDATE' | 'DELETE'
  readonly lsn: number
  readonly oid: number
  readonly before: Tuple | null
  readonly after: Tuple | null
}

export type Change = RowChange | { readonly tag: 'TRUNCATE'; readonly lsn: number; readonly oids: readonly number[] }

export type Message =
  | Relation
  | Change
  | { readonly tag: 'begin'; readonly commitLsn: number; readonly txId: number; readonly timeUs: number }
  | { readonly tag: 'origin'; readonly name: string; readonly lsn: number }
  | { readonly tag: 'commit'; readonly lsn: number }
  | { readonly tag: 'keepalive'; readonly lsn: number; readonly wantsReply: boolean }

const POSTGRES_EPOCH_US = 946_684_800_000_000
const WORD = 2 ** 32

export function parseLsn(text: string): number {
  const [high, low] = text.split('/')
  return Number.parseInt(high!, 16) * WORD + Number.parseInt(low!, 16)
}

export const lsnText = (lsn: number): string =>
  `${Math.floor(lsn / WORD).toString(16)}/${(lsn % WORD).toString(16)}`.toUpperCase()

class Reader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  skip(count: number): number {
    this.#at += count
    return this.#at - count
  }

  byte(): number {
    return this.#bytes[this.#at++]!
  }

  letter(): string {
    return String.fromCharCode(this.byte())
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.skip(4))
  }

  uint64(): number {
    return this.uint32() * WORD + this.uint32()
  }

  count(): number {
    return this.#bytes.readUInt16BE(this.skip(2))
  }

  name(): string {
    const end = this.#bytes.indexOf(0, this.#at)
    return this.#bytes.toString('utf8', this.skip(end + 1 - this.#at), end)
  }

  tuple(): Tuple {
    const values: Tuple[number][] = []
    for (let left = this.count(); left > 0; left--) {
      const kind = this.letter()
      if (kind === 't') values.push(this.#bytes.toString('utf8', this.skip(this.uint32()), this.#at))
      else values.push(kind === 'n' ? null : undefined)
    }
    return values
  }
}

/** Returns undefined for a message that describes a type, because types are read from the catalog. */
export function decodeMessage(bytes: Buffer): Message | undefined {
  const reader = new Reader(bytes)
  const isKeepalive = reader.letter() === 'k'
  const lsn = reader.uint64()
  reader.skip(isKeepalive ? 8 : 16)
  if (isKeepalive) return { tag: 'keepalive', lsn, wantsReply: reader.byte() === 1 }
  const kind = reader.letter()
  switch (kind) {
    case 'I':
      return rowChange('INSERT', lsn, reader)
    case 'U':
      return rowChange('UPDATE', lsn, reader)
    case 'D':
      return rowChange('DELETE', lsn, reader)
    case 'B':
      return {
        tag: 'begin',
        commitLsn: reader.uint64(),
        timeUs: reader.uint64() + POSTGRES_EPOCH_US,
        txId: reader.uint32()
      }
    case 'C':
      reader.skip(9)
      return { tag: 'commit', lsn: reader.uint64() }
    case 'O':
      return { tag: 'origin', lsn: reader.uint64(), name: reader.name() }
    case 'R':
      return relation(reader)
    case 'T': {
      const length = reader.uint32()
      reader.skip(1)
      return { tag: 'TRUNCATE', lsn, oids: Array.from({ length }, () => reader.uint32()) }
    }
    case 'Y':
      return undefined
    default:
      throw new Error(`PostgreSQL sent a replication message of the unknown type ${kind}.`)
  }
}

function rowChange(tag: RowChange['tag'], lsn: number, reader: Reader): RowChange {
  const oid = reader.uint32()
  if (reader.letter() === 'N') return { tag, lsn, oid, before: null, after: reader.tuple() }
  const before = reader.tuple()
  reader.skip(1)
  return { tag, lsn, oid, before, after: tag === 'DELETE' ? null : reader.tuple() }
}

const relation = (reader: Reader): Relation => ({
  tag: 'relation',
  oid: reader.uint32(),
  schema: reader.name(),
  name: reader.name(),
  hasFullIdentity: reader.letter() === 'f',
  columns: Array.from({ length: reader.count() }, () => ({
    isIdentity: reader.byte() === 1,
    name: reader.name(),
    typeOid: reader.uint32(),
    typeModifier: reader.uint32() | 0
  }))
})

/**
 * Encodes a status update that confirms the WAL before `lsn`. One commit record can end exactly where the next one
 * starts, so confirming even one more byte could lose the next transaction.
 */
export function statusUpdate(lsn: number, wallMs: number, wantsReply: boolean): Buffer {
  const bytes = Buffer.alloc(34, 'r')
  for (const at of [1, 9, 17]) bytes.writeBigUInt64BE(BigInt(lsn), at)
  bytes.writeBigInt64BE(BigInt(Math.floor(wallMs) * 1000 - POSTGRES_EPOCH_US), 25)
  bytes[33] = Number(wantsReply)
  return bytes
}
