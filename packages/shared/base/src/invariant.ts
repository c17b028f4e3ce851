/** This error indicates a bug. It terminates the process, so that corruption cannot spread. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
}

/** Throws an InvariantError if `condition` is false. That error terminates the process. `what` states the invariant. */
export function invariant(
  condition: unknown,
  what: string,
  values: Readonly<Record<string, unknown>> = {}
): asserts condition {
  if (!condition) throw new InvariantError(`${what} ${JSON.stringify(values)}`)
}

/** Call this in the default branch of an exhaustive switch. The call fails to compile if a case is missing. */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable: ${JSON.stringify(value)}`)
}
