import type { Result } from '@gregor/base'
import type { BoundCall } from '../syntax/bound-calls.ts'
import type { NumberCasts, Site } from '../syntax/number-casts.ts'
import { commonTypeOf, unsafeCastsOf } from '../tables/inferred/type-effects.ts'

/** Binds the query with some casts, and counts the calls that would round, pad or overflow a DECIMAL. */
type Trial = (casts: NumberCasts) => Promise<{ calls: Result<BoundCall[], string>; drawbacks: number }>

export interface Trials {
  readonly exact: Trial
  /** Reads the inferred fractions as DOUBLE, except those that would lose digits. */
  readonly floating: Trial
  /** Reads all inferred fractions as DOUBLE. */
  readonly declared: Trial
}

/**
 * Finds the few casts that remove the drawbacks of inferred decimals, so that the rest of the query stays exact. The
 * syntax tree has no types, so each cast is tried.
 */
export async function castsFor(all: readonly Site[], { exact, floating, declared }: Trials): Promise<NumberCasts> {
  const sites = [...new Map(all.map((site) => [site.name, site])).values()]
  let casts: NumberCasts = {}
  let best = await exact(casts)
  if (!best.calls.ok) {
    // A product with more than 38 places is not valid. With two of them, no single cast shows any progress.
    const factors = sites.filter(({ kind }) => kind === 'factor').map(({ name }) => name)
    casts = Object.fromEntries(factors.map((name) => [name, 'DOUBLE']))
    best = await exact(casts)
    for (const name of best.calls.ok ? factors : []) {
      const { [name]: _, ...fewer } = casts
      if ((await exact(fewer)).drawbacks <= best.drawbacks) casts = fewer
    }
  }
  const outermostLast = (kind: Site['kind']) => sites.filter((site) => site.kind === kind).toReversed()
  // In `sum(p)::VARCHAR` and `median(p * q)`, only the whole argument is converted. Its parts may occur elsewhere too.
  const wholes = sites.filter(({ kind }) => kind === 'argument')
  for (const { name, kind } of [...wholes, ...outermostLast('branches'), ...outermostLast('factor')]) {
    if (best.drawbacks === 0 || !best.calls.ok) break
    const unsafe = unsafeCastsOf(best.calls.value)
    const common = commonTypeOf(best.calls.value)
    const types = { argument: ['DOUBLE', 'DOUBLE[]'], factor: ['DOUBLE'], branches: common ? [common] : [] }[kind]
    for (const type of types) {
      const tried = await exact({ ...casts, [name]: type })
      if (!tried.calls.ok || tried.drawbacks >= best.drawbacks || unsafeCastsOf(tried.calls.value) > unsafe) continue
      // If the cast also helps without the inferred decimals, it is for a value that must stay as it is.
      const without = type.startsWith('DOUBLE') ? floating : declared
      if ((await without({ ...casts, [name]: type })).drawbacks < (await without(casts)).drawbacks) continue
      ;[casts, best] = [{ ...casts, [name]: type }, tried]
      break
    }
  }
  return casts
}
