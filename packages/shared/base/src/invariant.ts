/** A bug in the program. It ends the process, so that corruption cannot spread. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
}

/**
 * Ends the process with an uncaught InvariantError unless `condition` is true. `what` says what is wrong then; `values` are
 * added to it.
 */
export function invariant(
  condition: unknown,
  what: string,
  values: Readonly<Record<string, unknown>> = {}
): asserts condition {
  if (!condition) throw new InvariantError(`${what} ${JSON.stringify(values)}`)
}

/** The default branch of an exhaustive switch: does not compile when a case is missing. */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable: ${JSON.stringify(value)}`)
}
