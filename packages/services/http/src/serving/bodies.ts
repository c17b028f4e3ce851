import { asError, onAbort, type Scheduler, within } from '@gregor/base'
import type { BrokerMemory } from '@gregor/kafka-api'
import { HttpError } from '../http-error.ts'
import type { Headers } from '../message.ts'
import { BodyMemory, outOfMemory } from './body-memory.ts'

export const BODY_BYTES_BY_DEFAULT = 1024 * 1024
const ARRIVAL_MS = 10_000
const JSON_LEVELS_MAX = 100
/**
 * The fraction of request memory that is set aside for HTTP bodies. The rest is used for Kafka requests, including
 * those that HTTP handlers send.
 */
const SHARE_OF_MEMORY = 1 / 4

/** Even a broker with little memory can parse the largest body, unless it has very many values. */
const PARSED_BYTES_MIN = 64 * 1024 * 1024

type OpenMemory = ReturnType<BodyMemory['open']>

export class Bodies {
  readonly memory: BodyMemory
  readonly #pool: BrokerMemory['requests']
  readonly #scheduler: Scheduler

  constructor({ memory, scheduler }: { readonly memory: BrokerMemory; readonly scheduler: Scheduler }) {
    const { requests, connections } = memory
    this.#pool = requests
    this.#scheduler = scheduler
    this.memory = new BodyMemory(scheduler, {
      sharedBytes: requests.bytesMax * SHARE_OF_MEMORY,
      stepBytesMax: Math.max(requests.bytesMax, PARSED_BYTES_MIN),
      // Parsed bodies come on top of the other budgets, so they can have only what connections do not use.
      spareBytes: () => (connections.isCrowded ? connections.freeBytes : Infinity)
    })
  }

  /** The body counts toward the memory budget until `done` is aborted. */
  async read(chunks: AsyncIterable<Buffer>, bytesMax: number, memory: OpenMemory, done: AbortSignal): Promise<Buffer> {
    let hasWaited = false
    const take = (bytes: number): Promise<void> => {
      const taking = memory.take(bytes)
      hasWaited ||= memory.isWaiting()
      return taking
    }
    const body = await within(this.#scheduler, ARRIVAL_MS, this.#collect(chunks, bytesMax, take, done))
    if (body !== undefined) return body
    if (hasWaited) throw outOfMemory()
    const message = `The body did not arrive within ${ARRIVAL_MS / 1000} s. Send it faster, or in smaller requests.`
    throw new HttpError(408, message, { headers: { connection: 'close' } })
  }

  async #collect(
    chunks: AsyncIterable<Buffer>,
    bytesMax: number,
    take: OpenMemory['take'],
    done: AbortSignal
  ): Promise<Buffer> {
    const parts: Buffer[] = []
    let bytes = 0
    onAbort(done, () => this.#pool.giveBack(bytes))
    for await (const chunk of chunks) {
      if (bytes + chunk.length > bytesMax) {
        throw new HttpError(413, `The body has more than ${bytesMax} bytes. Send smaller requests.`)
      }
      await take(chunk.length)
      if (done.aborted) throw outOfMemory()
      bytes += chunk.length
      this.#pool.borrow(chunk.length)
      parts.push(chunk)
    }
    return Buffer.concat(parts.splice(0), bytes)
  }
}

/**
 * Rejects a compressed body, because the compressed bytes would end up in the record. Other Content-Encoding values are
 * allowed, because some clients put their charset in this header.
 */
export function requirePlainBody({ 'content-encoding': encoding = '' }: Headers): void {
  if (!/^(?:gzip|x-gzip|deflate|br|zstd|snappy|compress)\b/i.test(encoding)) return
  throw new HttpError(415, `The body is compressed (Content-Encoding: ${encoding}). Send it without compression.`, {
    headers: { 'accept-encoding': 'identity' }
  })
}

/** Returns undefined for an empty body. */
export function parseJsonBody(body: Buffer): unknown {
  if (body.length === 0) return undefined
  const text = body.toString()
  if (isTooDeep(text)) throw new HttpError(400, `The body is nested more than ${JSON_LEVELS_MAX} levels deep.`)
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new HttpError(400, `The body is not JSON: ${asError(cause).message}`, { cause })
  }
}

function isTooDeep(text: string): boolean {
  let level = 0
  let isInString = false
  for (let at = 0; at < text.length && level <= JSON_LEVELS_MAX; at++) {
    const character = text[at]
    if (character === '\\') at++
    else if (character === '"') isInString = !isInString
    else if (isInString) continue
    else if (character === '[' || character === '{') level++
    else if (character === ']' || character === '}') level--
  }
  return level > JSON_LEVELS_MAX
}
