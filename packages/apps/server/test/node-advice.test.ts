import { expect, test } from '@jest/globals'
import { nodeAdvice } from '../src/node-advice.ts'

test.each(['20.19.0', '22.24.0', '24.0.0'])('warns that Node %s is slower, and explains how to upgrade', (version) => {
  expect(nodeAdvice(version)).toMatch(new RegExp(`^Node ${version.replaceAll('.', '\\.')} uses more CPU time .* PATH`))
})

test.each(['26.15.1', '100.0.0'])('gives no advice for Node %s', (version) => {
  expect(nodeAdvice(version)).toBeUndefined()
})
