// Replaces fast-check in the quick suites, so that each property runs only a tenth of its cases.
import fastCheck from '../../node_modules/fast-check/lib/fast-check.js'

export * from '../../node_modules/fast-check/lib/fast-check.js'

export const assert = (property, parameters) => {
  const numRuns = Math.ceil((parameters?.numRuns ?? 100) / 10)
  return fastCheck.assert(property, { ...parameters, numRuns })
}

// oxlint-disable-next-line import/no-default-export -- fast-check has one too
export default { ...fastCheck, assert }
