import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { afterEach, describe, expect, test } from '@jest/globals'
import { readArrived } from '../../src/io/socket-descriptor.ts'
import { until } from '../../../../../test/support/until.ts'

const sockets: Socket[] = []
afterEach(() => sockets.splice(0).forEach((socket) => socket.destroy()))

/** Node does not read from the broker's socket until a test tells it to. */
async function connected(): Promise<{ broker: Socket; client: Socket }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay(true)
  const [[broker]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], unknown]
  server.close()
  sockets.push(broker, client)
  return { broker, client }
}

function readText(socket: Socket, bytesMax: number): string {
  const target = Buffer.alloc(bytesMax)
  return target.toString('latin1', 0, readArrived(socket, target))
}

const withDescriptors = process.platform === 'win32' ? describe.skip : describe

withDescriptors('readArrived', () => {
  test('reads no more than fits, and leaves the remaining bytes to the stream', async () => {
    const { broker, client } = await connected()
    client.end('0123456789')
    let text = ''
    await until('the bytes have arrived', () => (text = readText(broker, 4)) !== '')
    expect(text).toBe('0123')
    expect(Buffer.concat((await broker.toArray()) as Buffer[]).toString()).toBe('456789')
  })

  test('does not wait if nothing has arrived', async () => {
    expect(readText((await connected()).broker, 4)).toBe('')
  })

  test("does not overtake bytes in the stream's buffer", async () => {
    const { broker, client } = await connected()
    broker.unshift(Buffer.from('first'))
    client.write('second')
    expect(readText(broker, 6)).toBe('')
  })

  test('does not read the encrypted bytes of a TLS connection', async () => {
    const { broker, client } = await connected()
    const secured = new TLSSocket(broker, { isServer: true }).on('error', () => {})
    sockets.push(secured)
    client.write('encrypted')
    expect(readText(secured, 9)).toBe('')
  })

  test('lets the stream close if the connection was reset', async () => {
    const { broker, client } = await connected()
    const closed = new Promise((resolve) => broker.on('error', () => {}).once('close', resolve))
    await once(client.resetAndDestroy(), 'close')
    expect(readText(broker, 4)).toBe('')
    broker.resume()
    await closed
    expect(readText(broker, 4)).toBe('')
  })
})
