/** The most that is held back, and the pause of the input that ends it. */
export interface HoldLimits {
  readonly bytesMax: number
  readonly quietMs: number
}

/**
 * Holds back the first pieces of a stream until it has ended, pauses, or exceeds `bytesMax`; then passes on each piece as it
 * arrives. An error anywhere in a file of normal size is thus found before any of it is written.
 */
export async function* holdBack<Piece>(
  source: AsyncIterable<Piece>,
  sizeOf: (piece: Piece) => number,
  limits: HoldLimits & { readonly pause: (delayMs: number, until: AbortSignal) => Promise<void> }
): AsyncGenerator<Piece> {
  const pieces = source[Symbol.asyncIterator]()
  const held: Piece[] = []
  let bytes = 0
  let next = pieces.next()
  while (bytes < limits.bytesMax) {
    const came = held.length === 0 ? await next : await before(next, limits)
    if (came === undefined) break
    if (came.done === true) {
      yield* held
      return
    }
    held.push(came.value)
    bytes += sizeOf(came.value)
    next = pieces.next()
  }
  // It may fail before it is awaited.
  next.catch(() => {})
  yield* held.splice(0)
  for (let came = await next; came.done !== true; came = await pieces.next()) yield came.value
}

/** The next piece, or undefined after a pause. */
async function before<Value>(
  next: Promise<Value>,
  { quietMs, pause }: HoldLimits & { readonly pause: (delayMs: number, until: AbortSignal) => Promise<void> }
): Promise<Value | undefined> {
  const came = new AbortController()
  try {
    return await Promise.race([next, pause(quietMs, came.signal).then(() => undefined)])
  } finally {
    came.abort()
  }
}
