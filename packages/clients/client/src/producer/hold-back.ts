/** Buffering stops when `bytesMax` is reached or the input has been idle for `quietMs`. */
export interface HoldLimits {
  readonly bytesMax: number
  readonly quietMs: number
  readonly pause: (delayMs: number, until: AbortSignal) => Promise<void>
}

/**
 * Buffers a stream until it ends, goes idle or exceeds `bytesMax`. After that, items pass through as they arrive. For a
 * file of typical size, this means that any error is found before the first record is written.
 */
export async function* holdBack<Piece>(
  source: AsyncIterable<Piece>,
  sizeOf: (piece: Piece) => number,
  limits: HoldLimits
): AsyncGenerator<Piece> {
  const pieces = source[Symbol.asyncIterator]()
  const held: Piece[] = []
  let bytes = 0
  let next = pieces.next()
  while (bytes < limits.bytesMax) {
    const result = held.length === 0 ? await next : await before(next, limits)
    if (result === undefined) break
    if (result.done === true) {
      yield* held
      return
    }
    held.push(result.value)
    bytes += sizeOf(result.value)
    next = pieces.next()
  }
  // Avoids an unhandled rejection if `next` fails before it is awaited.
  next.catch(() => {})
  yield* held.splice(0)
  for (let result = await next; result.done !== true; result = await pieces.next()) yield result.value
}

async function before<Value>(next: Promise<Value>, { quietMs, pause }: HoldLimits): Promise<Value | undefined> {
  const result = new AbortController()
  try {
    return await Promise.race([next, pause(quietMs, result.signal).then(() => undefined)])
  } finally {
    result.abort()
  }
}
