// Replaces fast-check in all tests. Without a seed, fast-check generates different cases on each run, so the same
// commit could pass once and fail the next time.
import fastCheck from '../../node_modules/fast-check/lib/fast-check.js'

export * from '../../node_modules/fast-check/lib/fast-check.js'

fastCheck.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })
const percent = Number(process.env['PROPERTY_PERCENT'] ?? 100)

export const assert = (property, parameters) => {
  const numRuns = Math.ceil(((parameters?.numRuns ?? 100) * percent) / 100)
  return fastCheck.assert(property, { ...parameters, numRuns })
}

// oxlint-disable-next-line import/no-default-export -- fast-check has one too
export default { ...fastCheck, assert }
