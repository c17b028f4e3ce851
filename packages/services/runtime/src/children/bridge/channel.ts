import { asError } from '@gregor/base'
import { FrameSplitter } from '@gregor/protocol'

/**
 * A message on the socket between a broker and its child process is `size:int32 kind:uint8 id:uint32 body`. The id
 * identifies a call or a Kafka connection. No message carries a principal, so the child cannot choose one.
 */
export const Kind = { call: 0, result: 1, failure: 2, open: 3, frame: 4, close: 5 } as const
type Kind = (typeof Kind)[keyof typeof Kind]

const SIZE_BYTES = 4
const HEADER_BYTES = 5
const Encoding = { json: 0, bytes: 1, text: 2, nothing: 3 } as const

/** The input and the result of a handler are bytes, a string, a JSON value or undefined. */
export type CallHandlers = Readonly<Record<string, (input: never) => unknown>>

interface ChannelOptions {
  readonly write: (chunks: readonly Uint8Array[]) => void
  /** Receives the messages that belong to relayed Kafka connections. */
  readonly onLinkMessage?: (kind: Kind, id: number, body: Buffer) => void
}

/** One end of the socket. Either end can call the other end's handlers. */
export class Channel {
  handlers: CallHandlers = {}
  readonly #options: ChannelOptions
  readonly #frames = new FrameSplitter()
  readonly #calls = new Map<number, { resolve: (result: unknown) => void; reject: (error: Error) => void }>()
  #lastCall = 0
  #whyClosed: Error | undefined

  constructor(options: ChannelOptions) {
    this.#options = options
  }

  /** Throws if the bytes are not valid messages. */
  receive(chunk: Buffer): void {
    for (const message of this.#frames.push(chunk)) {
      const kind = message.readUInt8(0) as Kind
      const id = message.readUInt32BE(1)
      const body = message.subarray(HEADER_BYTES)
      if (kind === Kind.call) void this.#serve(id, body)
      else if (kind === Kind.result || kind === Kind.failure) this.#settle(kind, id, decode(body))
      else this.#options.onLinkMessage?.(kind, id, body)
    }
  }

  send(kind: Kind, id: number, ...body: Uint8Array[]): void {
    if (this.#whyClosed !== undefined) return
    const header = Buffer.allocUnsafe(SIZE_BYTES + HEADER_BYTES)
    header.writeInt32BE(body.reduce((sum, { length }) => sum + length, HEADER_BYTES))
    header.writeUInt8(kind, SIZE_BYTES)
    header.writeUInt32BE(id, SIZE_BYTES + 1)
    this.#options.write([header, ...body])
  }

  /** If the handler throws, the call rejects with that error's name, message, stack and enumerable fields. */
  call(method: string, input?: unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#whyClosed !== undefined) return reject(this.#whyClosed)
      const id = (this.#lastCall = (this.#lastCall + 1) >>> 0)
      this.send(Kind.call, id, Buffer.from(`${method}\n`), ...encode(input))
      this.#calls.set(id, { resolve, reject })
    })
  }

  /** Rejects all pending and future calls with `reason`. */
  close(reason: Error): void {
    this.#whyClosed ??= reason
    for (const { reject } of this.#calls.values()) reject(reason)
    this.#calls.clear()
  }

  async #serve(id: number, body: Buffer): Promise<void> {
    const { handlers } = this
    try {
      const end = body.indexOf('\n')
      const method = body.toString('utf8', 0, end)
      if (!Object.hasOwn(handlers, method)) throw new Error(`No handler is registered for the call ${method}.`)
      this.send(Kind.result, id, ...encode(await handlers[method]!(decode(body.subarray(end + 1)) as never)))
    } catch (cause) {
      const error = asError(cause)
      const fields = Object.entries(error).filter(([, value]) => typeof value !== 'bigint')
      const { name, message, stack } = error
      this.send(Kind.failure, id, ...encode({ ...Object.fromEntries(fields), name, message, stack }))
    }
  }

  #settle(kind: Kind, id: number, value: unknown): void {
    const call = this.#calls.get(id)
    this.#calls.delete(id)
    if (kind === Kind.result) call?.resolve(value)
    else call?.reject(Object.assign(new Error('The call failed.'), value))
  }
}

function encode(value: unknown): Uint8Array[] {
  if (value === undefined) return [Buffer.of(Encoding.nothing)]
  if (value instanceof Uint8Array) return [Buffer.of(Encoding.bytes), value]
  if (typeof value === 'string') return [Buffer.of(Encoding.text), Buffer.from(value)]
  return [Buffer.of(Encoding.json), Buffer.from(JSON.stringify(value))]
}

function decode(body: Buffer): unknown {
  const [encoding] = body
  if (encoding === Encoding.nothing) return undefined
  if (encoding === Encoding.bytes) return body.subarray(1)
  const text = body.toString('utf8', 1)
  return encoding === Encoding.text ? text : JSON.parse(text)
}
