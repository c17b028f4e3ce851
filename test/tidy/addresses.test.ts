import { expect, test } from '@jest/globals'
import { sourceFiles } from '../support/sources.ts'

/** Matches a template literal that joins a host and a port with a colon. */
const unbracketed = /\$\{[^{}]*(?:host|address)[!)]*\}:(?:\$\{|\d)/i

test('addresses are formatted with addressText, which brackets IPv6 addresses', () => {
  const found = sourceFiles().flatMap(({ path, text }) =>
    text
      .split('\n')
      .filter((line) => unbracketed.test(line))
      .map((line) => `${path}: ${line.trim()}`)
  )
  expect(found.filter((line) => !line.startsWith('packages/shared/base/src/address.ts'))).toEqual([])
})
