import { SqlError } from '../../sql-error.ts'
import type { Context } from './relation.ts'

/** Flink runs windows and most joins as Gregor does in a stream: it never takes their rows back. */
export function refuseForView({ replacesView }: Context, feature: string, difference: string): void {
  if (replacesView !== true) return
  throw new SqlError(
    'unsupported',
    `Flink's result would differ from the view's, because the view has ${feature}. In the view, ${difference}, but in Flink it does not. If that is acceptable, translate the SELECT for a new topic with --select and --key.`
  )
}
