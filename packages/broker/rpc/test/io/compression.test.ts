// Sends compressed messages over plain HTTP/2, as another gRPC implementation would.
import { once } from 'node:events'
import { connect } from 'node:http2'
import { deflateSync, gzipSync } from 'node:zlib'
import { afterEach, expect, test } from '@jest/globals'
import { cleanUp, collect, features, startNode } from '../support/nodes.ts'

afterEach(cleanUp)

const stream = '/gregor.replication.Replication/Follow'
const unary = '/gregor.controller.Controller/Ping'
const compressors: Readonly<Record<string, typeof gzipSync>> = { gzip: gzipSync, deflate: deflateSync }
const [OK, UNIMPLEMENTED, INTERNAL] = ['0', '12', '13']

test.each([
  [stream, 'gzip', 1, UNIMPLEMENTED, 'identity'],
  [stream, 'deflate', 1, UNIMPLEMENTED, 'identity'],
  [stream, 'zstd', 1, UNIMPLEMENTED, 'identity'],
  [stream, 'gzip', 0, OK, 'identity'],
  [stream, 'identity', 1, INTERNAL, 'identity'],
  [stream, undefined, 1, INTERNAL, 'identity'],
  [unary, 'gzip', 1, OK, 'identity,deflate,gzip'],
  [unary, 'deflate', 1, OK, 'identity,deflate,gzip'],
  [unary, 'zstd', 1, UNIMPLEMENTED, 'identity,deflate,gzip']
])('%s with encoding %s and compressed flag %d ends with status %s', async (path, encoding, flag, status, accepted) => {
  const { port } = await startNode({ nodeId: 1, handlers: { follow: (follow) => void collect(follow) } })
  const session = connect(`http://127.0.0.1:${port}`)
  const request = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    'grpc-encoding': encoding,
    'gregor-from-node-id': '2',
    'gregor-to-node-id': '1',
    'gregor-incarnation-id': 'other',
    'gregor-features': features
  })
  const received = {}
  for (const event of ['response', 'trailers']) request.on(event, (headers) => Object.assign(received, headers))
  const message = (flag === 1 && compressors[encoding ?? '']?.('')) || Buffer.alloc(0)
  await once(request.end(Buffer.concat([Buffer.of(flag, 0, 0, 0, message.length), message])).resume(), 'close')
  session.destroy()
  expect(received).toMatchObject({ 'grpc-status': status, 'grpc-accept-encoding': accepted })
})
