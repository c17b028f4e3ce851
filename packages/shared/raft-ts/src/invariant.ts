/**
 * Thrown on a bug in the core or in the driver's use of it. Continuing would put the log at risk, so let it terminate
 * the process.
 */
export class RaftInvariantError extends Error {
  override readonly name = 'RaftInvariantError'
}

/** Throws unless `condition` is true. `values` are included in the message. */
export function invariant(
  condition: boolean,
  what: string,
  values: Readonly<Record<string, unknown>> = {}
): asserts condition {
  if (!condition) throw new RaftInvariantError(`${what} ${JSON.stringify(values)}`)
}

/** The default arm of an exhaustive switch. */
export function unreachable(value: never): never {
  throw new RaftInvariantError(`unreachable: ${JSON.stringify(value)}`)
}
