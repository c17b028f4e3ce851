import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { inUtf8, KafkaError } from '@gregor/client'
import { HttpError } from '../http-error.ts'

/**
 * Returns a text body as UTF-8 without a byte order mark. PowerShell and some editors on Windows start a file with such
 * a mark, and may use UTF-16.
 */
export async function* unmarkedChunks(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  try {
    yield* inUtf8(chunks)
  } catch (cause) {
    throw cause instanceof KafkaError
      ? new HttpError(400, `The body cannot be read: ${cause.message}.`, { cause })
      : cause
  }
}

/** Like `unmarkedChunks`, but for a complete body. Most bodies start with an ASCII character, and are not copied. */
export const unmarkedBody = async (body: Buffer): Promise<Buffer> =>
  body[0]! > 0 && body[0]! < 0x80 ? body : buffer(unmarkedChunks(Readable.from([body])))
