import { expect, test } from '@jest/globals'
import { BrokerEnd } from '../../src/children/bridge/broker-end.ts'
import { type CallHandlers, Channel, Kind } from '../../src/children/bridge/channel.ts'
import { residentBytes } from '../../src/children/io/process-limits.ts'
import type { LinkHandlers } from '../../src/link-wire.ts'

/** Delivers one byte at a time, as a socket may. */
const into = (channel: () => Channel) => (chunks: readonly Uint8Array[]) => {
  for (const byte of Buffer.concat(chunks)) queueMicrotask(() => channel().receive(Buffer.of(byte)))
}

function connect(handlers: CallHandlers) {
  const received: string[] = []
  const broker: BrokerEnd = new BrokerEnd({ clientId: 'job-a', write: into(() => child) })
  broker.grant({ handlers })
  const child = new Channel({
    write: into(() => broker.channel),
    onLinkMessage: (kind, id, body) =>
      received.push(`${kind === Kind.close ? 'close' : 'frame'} ${id} ${body.toString()}`)
  })
  return { broker, child, received }
}

test.each([[undefined], [null], ['two\nlines'], [Buffer.of(0, 10, 255)], [{ list: [1, 'ä'] }]])(
  'a call passes %p in both directions',
  async (value) => {
    expect(await connect({ echo: (input: unknown) => input }).child.call('echo', value)).toEqual(value)
  }
)

test("a call rejects with the handler's error, or when there is no handler or the channel closes", async () => {
  const refusal = Object.assign(new Error('refused'), { status: 403 })
  const { child } = connect({ fail: () => Promise.reject(refusal), hang: () => new Promise(() => {}) })
  await expect(child.call('fail')).rejects.toMatchObject({ message: 'refused', status: 403 })
  await expect(child.call('toString')).rejects.toThrow('No handler is registered')
  const pending = child.call('hang')
  child.close(new Error('exited'))
  await expect(pending).rejects.toThrow('exited')
})

test("connections belong to the broker's current caller, and are closed when the caller changes", async () => {
  const handlers = { sync: () => {} }
  const { broker, child, received } = connect(handlers)
  const opened: unknown[] = []
  const openLink = (address: unknown, clientId: string, { onFrame }: LinkHandlers) => {
    opened.push([address, clientId])
    return { send: onFrame, close: () => void opened.push('closed') }
  }
  broker.grant({ caller: { openLink }, handlers })
  child.send(Kind.open, 1, Buffer.from('{}'))
  child.send(Kind.frame, 1, Buffer.from('request'))
  await child.call('sync')
  broker.grant({ handlers })
  child.send(Kind.open, 2, Buffer.from('{}'))
  await child.call('sync')
  expect(opened).toEqual([[undefined, 'job-a'], 'closed'])
  expect(received).toEqual(['frame 1 request', 'close 1 the request has ended', 'close 2 the request has ended'])
})

test('a handler can no longer be called once the access has been withdrawn', async () => {
  const { broker, child } = connect({ sync: () => {} })
  broker.grant({})
  await expect(child.call('sync')).rejects.toThrow('No handler is registered')
})

test.each([process.platform, 'darwin'] as const)(
  'residentBytes for the platform %s is within a factor of two of the RSS that Node reports',
  async (platform) => {
    const ratio = (await residentBytes(process.pid, platform)) / process.memoryUsage.rss()
    expect(Math.abs(Math.log2(ratio))).toBeLessThan(1)
  }
)
