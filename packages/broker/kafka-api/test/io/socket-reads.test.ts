import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, test } from '@jest/globals'
import { readBytesFor, setReading, withLimitedReads } from '../../src/io/socket-reads.ts'

test('reads get smaller as the number of connections grows', () => {
  expect([0, 128, 1024, 100_000].map(readBytesFor)).toEqual([65_536, 65_536, 8192, 2048])
})

test('a socket that stops reading holds only one small read, and loses nothing', async () => {
  const chunks: Buffer[] = []
  let socket!: Socket
  const server = createServer((accepted) => {
    socket = withLimitedReads(accepted, () => 2048)
    socket.on('data', (chunk: Buffer) => chunks.push(chunk)).once('data', () => setReading(socket, false))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const sent = Buffer.from(Array.from({ length: 50_000 }, (_, index) => index % 251))
  await once(
    connect((server.address() as AddressInfo).port, '127.0.0.1')
      .end(sent)
      .resume(),
    'finish'
  )
  for (let turn = 0; turn < 20 || chunks.length === 0; turn++) await new Promise(setImmediate)
  expect([chunks.length, socket.bytesRead]).toEqual([1, 2048])
  setReading(socket, true)
  await once(socket, 'close')
  server.close()
  expect(Buffer.concat(chunks).equals(sent)).toBe(true)
})
