/** Indicates a bug. It terminates the process, so that corruption cannot spread. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
}

/** Throws an InvariantError, which terminates the process, unless `condition` is true. `what` states the invariant. */
export function invariant(
  condition: unknown,
  what: string,
  values: Readonly<Record<string, unknown>> = {}
): asserts condition {
  if (!condition) throw new InvariantError(`${what} ${JSON.stringify(values)}`)
}

/** For the default branch of an exhaustive switch. Fails to compile if a case is missing. */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable: ${JSON.stringify(value)}`)
}
