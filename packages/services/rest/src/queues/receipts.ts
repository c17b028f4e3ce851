import { Readable } from 'node:stream'
import { type HttpError, jsonCost, unmarkedBody } from '@gregor/http'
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
  /** Why the worker released or rejected the record. It is not part of the receipt's text. */
  readonly reason?: string | undefined
}

export const MEMBER_KEY_BYTES = 14
const RECEIPTS_MAX = 1000
/** Kafka's strings are limited to 32 KiB. The leader truncates the reason to an even shorter length. */
const REASON_LENGTH_MAX = 8192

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

/** The fields of a JSON line in the body of an acknowledgement. */
interface Line {
  readonly receipt?: unknown
  readonly reason?: unknown
}

/**
 * Returns the distinct receipts in a body, which contains plain receipts or the JSON lines from a `take` response.
 * `defaultReason` applies to each receipt whose line has no reason.
 */
export async function receiptsIn(body: Buffer, defaultReason?: string): Promise<Receipt[]> {
  const reasons = new Map<unknown, unknown>()
  for await (const { receipt, reason } of linesIn(await unmarkedBody(body)))
    if (reasons.set(receipt, reason ?? reasons.get(receipt) ?? defaultReason).size > RECEIPTS_MAX)
      throw errors.tooLarge(`The body has more than ${RECEIPTS_MAX} receipts. Send several requests.`)
  if (reasons.size === 0) throw noReceipts()
  return Array.from(reasons, ([text, reason]) => ({ ...parseReceipt(text), reason: reasonText(reason) }))
}

/** The inverse of `receiptsIn`. */
export const receiptLines = (receipts: readonly Receipt[]): string =>
  receipts.map((one) => JSON.stringify({ receipt: receiptText(one), reason: one.reason })).join('\n')

/** A reason that is not a string, such as an error object, is stored as JSON. */
const reasonText = (reason: unknown): string | undefined =>
  (typeof reason === 'string' || reason === undefined ? reason : JSON.stringify(reason))?.slice(0, REASON_LENGTH_MAX)

/** A parsed line is dropped at once, so it needs no reservation, only a limit. */
const LINE_COST_MAX = 256 << 20

async function* linesIn(body: Buffer): AsyncGenerator<Line> {
  if (!/^\s*\{/.test(body.toString('latin1', 0, 100))) {
    if (body.length > 64 * RECEIPTS_MAX) throw noReceipts()
    for (const receipt of body.toString().match(/\S{1,32}/g) ?? []) yield { receipt }
    return
  }
  for await (const documents of documentsOf(Readable.from([body]), body.length)) yield* documents.map(parseLine)
}

function parseLine(document: Buffer): Line {
  if (jsonCost(document) > LINE_COST_MAX) throw errors.tooLarge('A line has too many values. Send only its receipt.')
  try {
    const { receipt, reason } = JSON.parse(document.toString()) as Line
    return { receipt, reason }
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
