import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { afterEach } from '@jest/globals'
import { openS3Bucket, type S3Bucket, type S3Options } from '../../src/io/s3-bucket.ts'

interface Seen extends Pick<IncomingMessage, 'method' | 'url' | 'headers'> {
  readonly body: Buffer
  /** The client's port, which identifies the connection. */
  readonly port: number | undefined
}

export type Answer = (response: ServerResponse, request: Seen) => unknown

export const answer =
  (status: number, body: string | Buffer = '', headers: Record<string, string> = { etag: '"1"' }): Answer =>
  (response) =>
    response.writeHead(status, headers).end(body)

export const refusal = (status: number, code: string, more = ''): Answer =>
  answer(status, `<?xml version="1.0"?><Error><Code>${code}</Code>${more}</Error>`)

const cleanUps: (() => void)[] = []
afterEach(() => {
  for (const cleanUp of cleanUps.splice(0)) cleanUp()
})

export interface MockServer {
  readonly url: string
  readonly seen: readonly Seen[]
  readonly server: Server
}

/** Listens on loopback until the test ends. Sends the given responses in order, then repeats the last one. */
export async function mockServer(...responses: Answer[]): Promise<MockServer> {
  const seen: Seen[] = []
  const server = createServer((request, response) => {
    const { method, url, headers, socket } = request
    const respond = (body: Buffer): unknown => {
      seen.push({ method, url, headers, body, port: socket.remotePort })
      return (responses[seen.length - 1] ?? responses.at(-1)!)(response, seen.at(-1)!)
    }
    buffer(request).then(respond, () => {})
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanUps.push(() => server.close().closeAllConnections())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen, server }
}

/** Opens a bucket client that tries each request three times, without backoff. */
export function bucketAt({ url }: Pick<MockServer, 'url'>, options: Partial<S3Options> = {}): S3Bucket {
  const credentials = { accessKeyId: 'KEY', secretAccessKey: 'the-secret' }
  const defaults = { bucket: 'cold', credentials, timeoutMs: 30_000, retryPausesMs: [0, 0] }
  const bucket = openS3Bucket({ ...defaults, endpoint: url, ...options })
  cleanUps.push(() => bucket.close())
  return bucket
}
