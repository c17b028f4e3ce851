import { createHash } from 'node:crypto'
import type { SchemaService } from '@gregor/schemas'

export type SchemaChecks = Pick<SchemaService, 'inspect' | 'check'>

/** Returns a service that runs each distinct task only once. It is meant to be discarded after a single change. */
export const remembered = (formats: SchemaChecks): SchemaChecks => ({
  inspect: once((...args) => formats.inspect(...args)),
  check: once((...args) => formats.check(...args))
})

function once<Args extends unknown[], Result>(work: (...args: Args) => Result): (...args: Args) => Result {
  const results = new Map<string, Result>()
  return (...args) => {
    // The arguments can include many versions of a large schema, so only their hash is kept.
    const key = createHash('sha256').update(JSON.stringify(args)).digest('base64')
    if (!results.has(key)) results.set(key, work(...args))
    return results.get(key)!
  }
}
