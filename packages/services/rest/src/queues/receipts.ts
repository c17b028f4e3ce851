import { Readable } from 'node:stream'
import type { HttpError } from '@gregor/http'
import { errors } from '../errors.ts'
import { documentsOf } from '../input/documents.ts'

/**
 * Identifies one delivery of a record. A receipt does not have to be kept secret, because only the user who owns the
 * group member can use it.
 */
export interface Receipt {
  readonly broker: number
  /** The member key: `MEMBER_KEY_BYTES` random bytes in hex. */
  readonly member: string
  readonly lock: number
}

export const MEMBER_KEY_BYTES = 14
const RECEIPTS_MAX = 1000

/** Receipts have a fixed length so that they can be split even if `curl -d` strips the line breaks between them. */
const receiptForm = /^[\w-]{32}$/
const at = { broker: 0, member: 4, lock: 18, end: 24 }

export function receiptText({ broker, member, lock }: Receipt): string {
  const bytes = Buffer.alloc(at.end)
  bytes.writeUInt32BE(broker, at.broker)
  bytes.write(member, at.member, 'hex')
  bytes.writeUIntBE(lock, at.lock, at.end - at.lock)
  return bytes.toString('base64url')
}

/** Returns the distinct receipts in a body, which contains plain receipts or the JSON lines from a `take` response. */
export async function receiptsIn(body: Buffer): Promise<Receipt[]> {
  const texts = new Set<unknown>()
  for await (const text of textsIn(body))
    if (texts.add(text).size > RECEIPTS_MAX)
      throw errors.tooLarge(`The body has more than ${RECEIPTS_MAX} receipts. Send several requests.`)
  if (texts.size === 0) throw noReceipts()
  return Array.from(texts, parseReceipt)
}

async function* textsIn(body: Buffer): AsyncGenerator {
  if (!/^\s*\{/.test(body.toString('latin1', 0, 100))) {
    if (body.length > 64 * RECEIPTS_MAX) throw noReceipts()
    yield* body.toString().match(/\S{1,32}/g) ?? []
    return
  }
  for await (const documents of documentsOf(Readable.from([body]), body.length)) yield* documents.map(receiptField)
}

function receiptField(document: Buffer): unknown {
  try {
    return (JSON.parse(document.toString()) as { readonly receipt?: unknown }).receipt
  } catch {
    throw noReceipts()
  }
}

function parseReceipt(text: unknown): Receipt {
  if (typeof text !== 'string' || !receiptForm.test(text)) throw noReceipts()
  const bytes = Buffer.from(text, 'base64url')
  return {
    broker: bytes.readUInt32BE(at.broker),
    member: bytes.toString('hex', at.member, at.lock),
    lock: bytes.readUIntBE(at.lock, at.end - at.lock)
  }
}

const noReceipts = (): HttpError =>
  errors.malformed(
    'The body must contain receipts from a take request, or complete lines from the response to that request.'
  )
