/** Indicates a bug in the core or its driver. Do not catch this error, because continuing could damage the log. */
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

export function unreachable(value: never): never {
  throw new RaftInvariantError(`unreachable: ${JSON.stringify(value)}`)
}
