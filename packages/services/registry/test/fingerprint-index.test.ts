import { expect, test } from '@jest/globals'
import type { RegistryState } from '../src/core/state.ts'
import { FingerprintIndex } from '../src/fingerprint-index.ts'

test('concurrent lookups parse each stored schema only once', async () => {
  const arrivals = Array.from({ length: 300 }, (_, id) => ({ context: '.', id }))
  const state = { arrivals, withId: (_: string, id: number) => [{ subject: 's', id }] } as unknown as RegistryState
  let parsed = 0
  const index = new FingerprintIndex(state, async ({ id }) => {
    parsed++
    return `fingerprint ${id}`
  })
  const ids = await Promise.all([7, 150, 299].map((id) => index.idsOf('.', `fingerprint ${id}`)))
  expect({ ids, parsed }).toEqual({ ids: [[7], [150], [299]], parsed: 300 })
})
