import type { Coverage } from '../responses.ts'

export const noCoverage = (): Coverage => ({ skipped: 0, undecoded: 0, guessed: 0, fields: [] })

export const addCoverage = (a: Coverage, b: Coverage): Coverage => ({
  skipped: a.skipped + b.skipped,
  undecoded: a.undecoded + b.undecoded,
  cause: a.cause ?? b.cause,
  guessed: a.guessed + b.guessed,
  fields: [...new Set([...a.fields, ...b.fields])]
})
