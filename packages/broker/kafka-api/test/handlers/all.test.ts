import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { API_KEYS } from '@gregor/protocol'
import { advertisedApis } from '../../src/handlers/all.ts'

const directory = new URL('../../src/handlers/', import.meta.url)
const numbered = readdirSync(directory).filter((name) => /^\d/.test(name))

/** Returns a handler's API key (from its file name) and the first line of its comment, as in '12 Heartbeat: v0-4'. */
function titleOf(file: string): string {
  const [, title] = /^ \* (\w+: v\d+(?:-\d+)?)/m.exec(readFileSync(new URL(file, directory), 'utf8')) ?? []
  return `${Number.parseInt(file, 10)} ${title}`
}

test('every handler file is registered, and its header comment lists the versions in its schema', () => {
  const served = API_KEYS.filter(({ key }) => advertisedApis.some(({ apiKey }) => apiKey === key))
  const titles = served.map(
    ({ key, name, versions: { min, max } }) => `${key} ${name}: v${min === max ? min : `${min}-${max}`}`
  )
  expect(numbered.map(titleOf)).toEqual(titles)
})

/** The API versions that 0.1.0 supported. Clients rely on these versions. */
const released = `0: 0-13, 1: 4-18, 2: 1-11, 3: 0-13, 8: 2-10, 9: 1-10, 10: 0-6, 11: 0-9, 12: 0-4, 13: 0-5, 14: 0-5, 15: 0-6,
  16: 0-5, 18: 0-5, 19: 2-7, 20: 1-6, 21: 0-2, 22: 0-5, 23: 2-4, 24: 0-5, 25: 0-4, 26: 0-5, 27: 1-2, 28: 0-6, 29: 1-3, 30: 1-3,
  31: 1-3, 32: 1-4, 33: 0-2, 35: 1-5, 37: 0-3, 38: 1-3, 39: 1-2, 40: 1-2, 41: 1-3, 42: 0-3, 43: 0-2, 44: 0-1, 45: 0-1, 46: 0-0,
  47: 0-0, 48: 0-1, 49: 0-1, 50: 0-0, 51: 0-0, 55: 0-2, 57: 0-2, 60: 0-2, 61: 0-0, 64: 0-0, 65: 0-0, 66: 0-2, 68: 0-1, 69: 0-1,
  71: 0-0, 72: 0-0, 74: 0-1, 75: 0-0, 80: 0-1, 81: 0-0`

test('every version that was ever released is advertised', () => {
  const lost = [...released.matchAll(/(\d+): (\d+)-(\d+)/g)].filter(([, key, min, max]) => {
    const api = advertisedApis.find(({ apiKey }) => apiKey === Number(key))
    return api === undefined || api.minVersion > Number(min) || api.maxVersion < Number(max)
  })
  expect(lost.map(([range]) => range)).toEqual([])
})
