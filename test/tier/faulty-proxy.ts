import { once } from 'node:events'
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'

interface Answer {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  readonly body: Buffer
}

/**
 * A request from a broker, with the actions that a test can take on it. If the test sends no response, the connection
 * is closed.
 */
export interface Passage {
  readonly broker: number
  readonly method: string
  readonly url: string
  /** Forwards the request and returns the store's response. */
  forward(): Promise<Answer>
  /** Sends half of the body to the store, runs `meanwhile`, and then closes the connection. */
  forwardHalf(meanwhile?: () => Promise<void>): Promise<void>
  answer(answer: Answer): Promise<void>
  answerHalf(answer: Answer): Promise<void>
}

export type Treatment = (passage: Passage) => Promise<void>

export const pass: Treatment = async (passage) => passage.answer(await passage.forward())

export const refuse =
  (status: number, code: string): Treatment =>
  (passage) =>
    passage.answer({ status, headers: {}, body: Buffer.from(`<Error><Code>${code}</Code></Error>`) })

/** A proxy between the brokers and their store, with one port per broker. */
export class FaultyProxy {
  treat: Treatment = pass
  readonly #storePort: number
  readonly #servers = new Map<number, ReturnType<typeof createServer>>()

  constructor(storePort: number) {
    this.#storePort = storePort
  }

  async listenFor(broker: number): Promise<void> {
    const server = createServer((incoming, outgoing) => void this.#serve(broker, incoming, outgoing))
    this.#servers.set(broker, server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
  }

  endpointOf(broker: number): string {
    return `http://127.0.0.1:${(this.#servers.get(broker)!.address() as AddressInfo).port}`
  }

  close(): void {
    for (const server of this.#servers.values()) server.close().closeAllConnections()
  }

  async #serve(broker: number, incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    // The broker or the store may die at any moment.
    await buffer(incoming)
      .then((body) => this.treat(this.#passageOf(broker, incoming, body, outgoing)))
      .catch(() => {})
    if (!outgoing.writableEnded) outgoing.destroy()
  }

  #passageOf(broker: number, incoming: IncomingMessage, body: Buffer, outgoing: ServerResponse): Passage {
    const { method = '', url = '', headers } = incoming
    const open = () => request({ host: '127.0.0.1', port: this.#storePort, method, path: url, headers, agent: false })
    const halfOf = (bytes: Buffer): Buffer => bytes.subarray(0, bytes.length >> 1)
    return {
      broker,
      method,
      url,
      forward: async () => {
        const sent = open().on('error', () => {})
        const [answer] = (await once(sent.end(body), 'response')) as [IncomingMessage]
        const { connection: _, ...kept } = answer.headers
        return { status: answer.statusCode!, headers: kept, body: await buffer(answer) }
      },
      forwardHalf: async (meanwhile) => {
        const sent = open().on('error', () => {})
        await new Promise((resolve) => sent.on('close', resolve).write(halfOf(body), resolve))
        await meanwhile?.()
        sent.destroy()
      },
      answer: (answer) =>
        new Promise((resolve) => {
          if (outgoing.destroyed) resolve()
          else outgoing.on('close', resolve).writeHead(answer.status, answer.headers).end(answer.body)
        }),
      answerHalf: (answer) =>
        new Promise((resolve) => {
          outgoing.writeHead(answer.status, answer.headers).write(halfOf(answer.body))
          setImmediate(resolve)
        })
    }
  }
}
