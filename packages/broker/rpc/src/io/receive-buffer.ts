import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { bufferPool } from '@gregor/base'

/** The default maximum size of an HTTP/2 frame. Node would deliver a larger frame in several chunks. */
const FRAME_BYTES = 16 * 1024

/** A later version of Node could keep the private fields but stop using them for HTTP/2, which would break replication. */
const LAST_TESTED_MAJOR = 26

/** All streams can share one buffer, because Node fills it immediately before each callback. */
const receiveBuffer = Buffer.allocUnsafeSlow(FRAME_BYTES)

interface Handle {
  readonly useUserBuffer?: (buffer: Buffer) => void
}

/**
 * Makes Node deliver an HTTP/2 stream's data in a reused buffer, so that reads create no garbage (ADR 0023). A chunk is
 * valid only until `onChunk` returns. Like `stream.push`, `onChunk` returns false to pause reading.
 *
 * This is the mechanism behind the `onread` option of `net.Socket`, which HTTP/2 streams do not expose. If Node renames
 * its private fields, the stream is left unchanged, and one of the stream tests fails.
 */
export function reuseReceiveBuffer(stream: Duplex, onChunk: (chunk: Buffer) => boolean): void {
  if (Number.parseInt(process.versions.node, 10) > LAST_TESTED_MAJOR) return
  const socket = new Socket()
  const [buffer, callback, nextBuffer] = ['kBuffer', 'kBufferCb', 'kBufferGen'].map((name) => symbolOf(socket, name))
  const handleKey = symbolOf(stream, 'kHandle')
  if (buffer === undefined || callback === undefined || nextBuffer === undefined || handleKey === undefined) return
  const handle = Reflect.get(stream, handleKey) as Handle | undefined
  if (handle?.useUserBuffer === undefined) return
  const onRead = (bytes: number): boolean => {
    const chunk = bytes === FRAME_BYTES ? receiveBuffer : receiveBuffer.subarray(0, bytes)
    const wantsMore = onChunk(chunk)
    bufferPool.poison(chunk)
    return wantsMore
  }
  Object.assign(stream, { [buffer]: receiveBuffer, [callback]: onRead, [nextBuffer]: null })
  handle.useUserBuffer(receiveBuffer)
}

function symbolOf(owner: object, name: string): symbol | undefined {
  return Object.getOwnPropertySymbols(owner).find(({ description }) => description === name)
}
