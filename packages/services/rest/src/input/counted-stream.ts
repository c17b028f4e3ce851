import type { HttpRequest } from '@gregor/http'

/** The memory for one record of a streamed body apart from its text, until its result has been reported. */
export const RECORD_BYTES = 512

/** Splits a streamed body into batches. The chunks count toward the request's memory until they have been passed on. */
export async function* countedStream<Batch>(
  { chunks, memory }: Pick<HttpRequest, 'chunks' | 'memory'>,
  split: (chunks: AsyncIterable<Buffer>) => AsyncIterable<Batch>,
  costOf = (chunk: Buffer): number => chunk.length
): AsyncGenerator<Batch> {
  let bytes = 0
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const chunk of chunks()) {
      const cost = costOf(chunk)
      await memory.take(cost)
      bytes += cost
      yield chunk
    }
  }
  for await (const batch of split(counted())) {
    yield batch
    memory.release(bytes)
    bytes = 0
  }
}
