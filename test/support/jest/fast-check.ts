// Replaces fast-check in all tests. Without a seed, fast-check generates different cases on each run, so the same
// commit could pass once and fail the next time.
import fastCheck, { type IRawProperty, type Parameters } from 'fast-check'

export * from 'fast-check'

fastCheck.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })
const percent = Number(process.env['PROPERTY_PERCENT'] ?? 100)

export function assert<Values>(property: IRawProperty<Values>, parameters?: Parameters<Values>): Promise<void> | void {
  const numRuns = Math.ceil(((parameters?.numRuns ?? 100) * percent) / 100)
  return fastCheck.assert(property, { ...parameters, numRuns })
}

// oxlint-disable-next-line import/no-default-export -- fast-check has one too
export default { ...fastCheck, assert }
