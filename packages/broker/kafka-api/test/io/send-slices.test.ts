import { once } from 'node:events'
import { writeSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { afterEach, describe, expect, test } from '@jest/globals'
import { type FileHandle, placeholderFor } from '@gregor/base'
import { sendSlicesFromFiles } from '../../src/io/send-slices.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const content = Buffer.alloc(9_000_000, Buffer.from(seededRandom(1).bytes(65_537)))

const copying = {
  read: async (target: Uint8Array, position: number) => content.copy(target, 0, position)
} as FileHandle

/** Like sendfile(2), this writes to the descriptor until the socket's send buffer is full. */
const sending: FileHandle = {
  ...copying,
  async sendTo(socket, position, length) {
    try {
      return writeSync(socket()!, content, position, length)
    } catch {
      return 0
    }
  }
}

const sliceIn = (file: FileHandle, position: number, length: number): Buffer =>
  placeholderFor({ position, length, use: (work) => work(file) })

const sockets: Socket[] = []
afterEach(() => sockets.splice(0).forEach((socket) => socket.destroy()))

async function connected(): Promise<{ broker: Socket; client: Socket; failures: string[] }> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').pause()
  const [broker] = (await once(server, 'connection')) as [Socket]
  server.close()
  sockets.push(broker, client)
  const failures: string[] = []
  sendSlicesFromFiles(
    broker.on('error', () => {}),
    ({ message }) => failures.push(message)
  )
  return { broker, client, failures }
}

const received = async (client: Socket): Promise<Buffer> => Buffer.concat((await client.toArray()) as Buffer[])

describe('a socket that sends file slices', () => {
  test.each([
    ['directly', sending],
    ['by copying them', copying]
  ])('%s keeps all data in order, even if the socket fills up', async (_, file) => {
    const { broker, client, failures } = await connected()
    broker.cork()
    broker.write(Buffer.from('first'))
    broker.write(sliceIn(file, 7, 8_000_000))
    broker.write(sliceIn(file, 100, 200_000))
    broker.write(Buffer.from('second'))
    broker.uncork()
    broker.write(sliceIn(file, 500_000, 8_000_001))
    broker.end()
    expect(broker.writableLength).toBe(16_200_012)
    const parts = ['first', content.subarray(7, 8_000_007), content.subarray(100, 200_100), 'second']
    const expected = Buffer.concat([...parts.map((part) => Buffer.from(part)), content.subarray(500_000, 8_500_001)])
    expect((await received(client)).equals(expected)).toBe(true)
    expect(failures).toEqual([])
  })

  test('closes the connection if the file is too short, and sends none of the data that follows the incomplete slice', async () => {
    const { broker, client, failures } = await connected()
    broker.write(Buffer.from('before'))
    broker.write(sliceIn(copying, content.length - 10, 200_000))
    broker.write(Buffer.from('after'))
    expect((await received(client)).toString()).toBe('before')
    expect(failures).toEqual(['a segment file is shorter than expected'])
  })

  test('fails the write if the client disconnects, but does not report a file error', async () => {
    const { broker, client, failures } = await connected()
    broker.write(sliceIn(sending, 0, 8_000_000))
    const written = new Promise((resolve) => broker.write(sliceIn(sending, 0, 8_000_000), resolve))
    client.resetAndDestroy()
    expect(await written).toMatchObject({ code: expect.any(String) })
    expect(failures).toEqual([])
  })
})
