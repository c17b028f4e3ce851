import { setImmediate as settle } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { Cluster, type Connection } from '@gregor/client'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { Prober } from '../../src/health/prober.ts'
import type { Session } from '../../src/session.ts'

const [frozen, alive] = [
  { host: 'frozen', port: 1 },
  { host: 'alive', port: 2 }
]

function setUp() {
  const time = new ManualTime()
  const dials: { host: string; signal: AbortSignal | undefined }[] = []
  const dial: Cluster['options']['dial'] = (address, signal) => {
    dials.push({ host: address.host, signal })
    return address === frozen
      ? new Promise(() => {})
      : Promise.resolve({ address, open: true, close() {} } as Connection)
  }
  const pause: Session['pause'] = (delayMs) => new Promise((resolve) => time.after(delayMs, resolve))
  const prober = new Prober({ cluster: new Cluster({ bootstrap: [], dial }), pause } as Session, 3000)
  const advance = async (ms: number): Promise<void> => {
    await settle()
    time.advance(ms)
  }
  return { prober, dials, advance }
}

test('if the first address is frozen, the response from the next address is delayed by only 300 ms', async () => {
  const { prober, advance } = setUp()
  const first = prober.first([frozen, alive], async () => 'response')
  await advance(300)
  expect(await first).toEqual({ address: alive, value: 'response' })
})

test('a frozen broker is waited for only once, and closing the prober releases its socket', async () => {
  const { prober, dials, advance } = setUp()
  const connect = () =>
    prober
      .sessionAt([alive])
      .cluster.at(frozen)
      .catch((error: Error) => error.message)
  const waiting = connect()
  await advance(3000)
  expect([await waiting, await connect()]).toEqual(Array(2).fill('frozen:1 did not respond within 3000 ms'))
  prober.close()
  expect(dials.map(({ signal }) => signal?.aborted)).toEqual([true])
})
