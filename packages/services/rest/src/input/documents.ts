import { errors } from '../errors.ts'

const [quote, backslash, openBrace, closeBrace, openBracket, closeBracket, space] = Buffer.from('"\\{}[] ')

const DOCUMENTS_PER_TURN = 500

/** Yields the JSON documents in batches. If a document is invalid, yields the preceding ones and then throws. */
export async function* documentsOf(chunks: AsyncIterable<Buffer>, bytesMax: number): AsyncGenerator<Buffer[]> {
  const splitter = new DocumentSplitter(bytesMax)
  for await (const chunk of chunks) {
    const documents: Buffer[] = []
    try {
      for (const document of splitter.push(chunk))
        if (documents.push(document) === DOCUMENTS_PER_TURN) yield documents.splice(0)
    } finally {
      if (documents.length > 0) yield documents
    }
  }
  splitter.end()
}

/** Finds the boundaries of concatenated JSON objects in a stream, without validating their contents. */
class DocumentSplitter {
  readonly #bytesMax: number
  #pending: Buffer[] = []
  #bytes = 0
  #depth = 0
  #inString = false
  #escaped = false
  #isEmpty = true

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Yields the documents that end in this chunk. If this method throws, the splitter can no longer be used. */
  *push(chunk: Buffer): Generator<Buffer> {
    let start = 0
    for (let at = 0; at < chunk.length; at++) {
      if (this.#depth === 0 && chunk[at]! <= space!) start = at + 1
      else if (this.#isLast(chunk[at]!)) {
        yield Buffer.concat([...this.#pending, chunk.subarray(start, at + 1)])
        this.#pending = []
        this.#bytes = 0
        this.#isEmpty = false
        start = at + 1
      }
    }
    if (start < chunk.length) this.#pending.push(chunk.subarray(start))
  }

  end(): void {
    if (this.#depth > 0) throw errors.malformed('The body ends in the middle of a record.')
    if (this.#isEmpty) throw errors.invalid('The body is empty. A record is {"value":{"type":"JSON","data":…}}.')
  }

  #isLast(byte: number): boolean {
    if (++this.#bytes > this.#bytesMax)
      throw errors.tooLarge(`A record has more than ${this.#bytesMax} bytes. Raise the topic's max.message.bytes.`)
    if (this.#inString) {
      this.#inString = this.#escaped || byte !== quote
      this.#escaped = !this.#escaped && byte === backslash
    } else if (byte === openBrace || byte === openBracket) this.#depth++
    else if (this.#depth === 0)
      throw errors.malformed('Each record must be a JSON object, with only whitespace between records.')
    else if (byte === closeBrace || byte === closeBracket) this.#depth--
    else if (byte === quote) this.#inString = true
    return this.#depth === 0
  }
}
