import { expect, test } from '@jest/globals'
import { sourceFiles } from '../support/sources.ts'

/** A host, a colon and a port in a template. */
const unbracketed = /\$\{[^{}]*(?:host|address)[!)]*\}:(?:\$\{|\d)/i

test('addresses are written by addressText, which puts IPv6 into brackets', () => {
  const found = sourceFiles().flatMap(({ path, text }) =>
    text
      .split('\n')
      .filter((line) => unbracketed.test(line))
      .map((line) => `${path}: ${line.trim()}`)
  )
  expect(found.filter((line) => !line.startsWith('packages/shared/base/src/address.ts'))).toEqual([])
})
