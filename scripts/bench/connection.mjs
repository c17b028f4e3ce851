import { once } from 'node:events'
import { connect as connectPlainly } from 'node:net'
import { connect as connectSecurely } from 'node:tls'
import {
  decodeResponse,
  encodeRequest,
  FRAME_SIZE_BYTES,
  FrameSplitter
} from '../../packages/shared/protocol/dist/index.js'

/** The certificates of the TLS listeners, keyed by port. */
export const certificates = new Map()

/** Opens a connection that pipelines requests and receives the responses in order. */
export async function openConnection(port) {
  const ca = certificates.get(port)
  const socket = ca === undefined ? connectPlainly(port, '127.0.0.1') : connectSecurely(port, '127.0.0.1', { ca })
  await once(socket, ca === undefined ? 'connect' : 'secureConnect')
  socket.setNoDelay(true)
  const waiting = []
  let problem = `the broker on port ${port} closed the connection`
  const splitter = new FrameSplitter()
  socket.on('data', (chunk) => {
    for (const frame of splitter.push(chunk)) waiting.shift().resolve(frame)
  })
  socket.on('error', (error) => {
    problem = `the connection to port ${port} broke: ${error.message}`
  })
  socket.on('close', () => {
    for (const { reject } of waiting.splice(0)) reject(new Error(problem))
  })
  const send = (chunks) =>
    new Promise((resolve, reject) => {
      if (socket.destroyed) {
        reject(new Error(problem))
        return
      }
      waiting.push({ resolve, reject })
      socket.cork()
      for (const chunk of chunks) socket.write(chunk)
      socket.uncork()
    })
  return {
    /** Sends a pre-encoded request and resolves with the response frame. */
    send,
    request: requestsThrough(send),
    /** Stops reading from the socket until `resume` is called. */
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    close: () => socket.destroy()
  }
}

/**
 * Opens a connection that reads every response into the same buffer, so that the client does not allocate or copy
 * memory for large fetches. Only one request may be in flight. Its response is valid until the next request.
 */
export async function openFetchConnection(port, responseBytesMax) {
  const buffer = Buffer.alloc(responseBytesMax)
  let filled = 0
  let waiting
  const onRead = (bytes) => {
    filled += bytes
    if (filled < FRAME_SIZE_BYTES) return
    const end = FRAME_SIZE_BYTES + buffer.readInt32BE()
    if (end > buffer.length) socket.destroy(new Error(`a response of ${end} bytes does not fit the buffer`))
    if (filled < end) return
    filled = 0
    waiting.resolve(buffer.subarray(FRAME_SIZE_BYTES, end))
  }
  const onread = { buffer: () => buffer.subarray(filled), callback: onRead }
  const socket = connectPlainly({ port, host: '127.0.0.1', noDelay: true, onread })
  await once(socket, 'connect')
  socket.on('error', (error) => waiting?.reject(error))
  socket.on('close', () => waiting?.reject(new Error(`the broker on port ${port} closed the connection`)))
  const send = (chunks) =>
    new Promise((resolve, reject) => {
      waiting = { resolve, reject }
      socket.write(Buffer.concat(chunks), (error) => error && reject(error))
    })
  return { request: requestsThrough(send), close: () => socket.destroy() }
}

const requestsThrough = (send) => async (api, version, message) => {
  const frame = await send(encodeRequest(api, { correlationId: 1, clientId: 'bench', version, message }))
  return decodeResponse(api, frame, version).message
}

/** Opens a connection, passes it to `work`, and then closes it. */
export async function withConnection(port, work) {
  const connection = await openConnection(port)
  try {
    return await work(connection)
  } finally {
    connection.close()
  }
}
