import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { CompactJWSHeaderParameters, FlattenedJWSInput } from 'jose'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { ProviderKeys } from '../../src/authentication/provider-keys.ts'
import { RecordingLogger } from '../support/recording-logger.ts'
import { TokenProvider } from '../support/token-provider.ts'

let provider: TokenProvider
let keys: ProviderKeys
const time = new ManualTime()
const logger = new RecordingLogger()
/** The provider's response, or undefined if it is down. */
let published: string | undefined
let reads: number

beforeEach(async () => {
  provider = await TokenProvider.start()
  published = await provider.published()
  reads = 0
  logger.lines.length = 0
  const settings = {
    keysUrl: new URL(provider.url),
    tls: {},
    issuer: undefined,
    audiences: undefined,
    userClaim: 'sub',
    clockSkewSeconds: 0,
    refreshMs: 60_000,
    retryMs: 100,
    retryMsMax: 300
  }
  const readUrl = async (): Promise<string> => {
    reads++
    if (published === undefined) throw new Error('it is down')
    return published
  }
  keys = new ProviderKeys({ settings, readUrl, clock: time, scheduler: time, logger })
  keys.start()
})
afterEach(async () => {
  keys.stop()
  expect(time.timerCount).toBe(0)
  await provider.stop()
})

async function has(kid: string): Promise<boolean> {
  const header: CompactJWSHeaderParameters = { alg: 'ES256', kid }
  return Promise.resolve(keys.find(header, {} as FlattenedJWSInput)).then(
    () => true,
    () => false
  )
}

/** Advances the clock and waits for the work that this triggers to finish. */
async function pass(durationMs: number): Promise<void> {
  time.advance(durationMs)
  await new Promise(setImmediate)
}

test('sasl.oauthbearer.jwks.endpoint.refresh.ms: the keys are reloaded periodically', async () => {
  expect(await has('first')).toBe(true)
  published = JSON.stringify({ keys: [] })
  await pass(59_999)
  expect([await has('first'), reads]).toEqual([true, 1])
  await pass(1)
  expect([await has('first'), reads]).toEqual([false, 3])
})

test('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms, sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms: a provider that is down is retried with increasing backoff', async () => {
  expect(await has('first')).toBe(true)
  published = undefined
  await pass(60_000)
  const waits = []
  for (let ms = 0; ms < 1000; ms += 50) {
    const before = reads
    await pass(50)
    if (reads > before) waits.push(ms + 50)
  }
  expect(waits).toEqual([100, 300, 600, 900])
  // The previously loaded keys are still valid, and the failure is logged once.
  expect(await has('first')).toBe(true)
  expect(logger.lines).toEqual([expect.stringContaining('the previous keys remain in use: it is down')])
})

test('unknown key ids trigger at most one reload per id per minute, up to a limited number of ids', async () => {
  expect(await has('first')).toBe(true)
  for (let count = 0; count < 3; count++) expect(await has('new')).toBe(false)
  expect(reads).toBe(2)
  await provider.addKey('new')
  published = await provider.published()
  expect(await has('new')).toBe(false)
  for (let index = 0; index < 100; index++) await has(`made up ${index}`)
  expect(reads).toBe(17)
  expect(await has('new')).toBe(true)
})
