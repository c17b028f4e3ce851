import type { MutationAllowance } from '../mutation-quotas.ts'
import type { Operation } from '../outcome.ts'

/** Makes all time slices of the operation share one controller mutation quota. */
export function withAllowance<Response>(
  allowance: MutationAllowance,
  operation: Operation<Response>
): Operation<Response> {
  return (state, context) => {
    const { rest, ...outcome } = operation(state, { ...context, allowance })
    return rest === undefined ? outcome : { ...outcome, rest: withAllowance(allowance, rest) }
  }
}
