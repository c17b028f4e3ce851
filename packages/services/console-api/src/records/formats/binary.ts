import { err, ok, type Result } from '@gregor/base'
import type { BinaryFormat } from '../responses.ts'
import { cborJson } from './cbor.ts'
import { guessJavaFormat, javaCodecs } from './java.ts'
import { messagePackJson } from './message-pack.ts'

interface Guess {
  readonly format: BinaryFormat
  readonly text: string
}

const uuidText = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i

/**
 * The bytes of a number or UUID can be valid MessagePack or CBOR by chance, but the result rarely contains a word or a
 * list of integers.
 */
const ordinaryDocument = /^(?!\{"tag":)(?=[[{]).*"\p{L}[\p{L}\w -]*"|^"[ -~]+"$|^\[\d+(?:,\d+)+\]$/u

export function readBinary(format: BinaryFormat, data: Buffer): Result<string, string> {
  if (format === 'MessagePack') return messagePackJson(data)
  if (format === 'CBOR') return cborJson(data)
  // Kafka's UUIDSerializer writes a UUID as text.
  if (format === 'UUID' && data.length === 36 && uuidText.test(data.toString())) return ok(data.toString())
  const { bytes, read } = javaCodecs[format]
  return data.length === bytes ? ok(read(data)) : err(`expected ${bytes} bytes, but found ${data.length}`)
}

/** Guesses the format of data that is not text. A MessagePack or CBOR document must span all of the bytes. */
export function guessBinary(data: Buffer): Guess | undefined {
  const document = guessDocument(data)
  const format = guessJavaFormat(data)
  if (format === undefined) return document
  return document !== undefined && ordinaryDocument.test(document.text)
    ? document
    : { format, text: javaCodecs[format].read(data) }
}

function guessDocument(data: Buffer): Guess | undefined {
  // In both formats, maps and arrays start with a byte of 0x80 or more.
  if (data.length < 3 || data[0]! < 0x80) return undefined
  const packed = messagePackJson(data)
  const messagePack = packed.ok ? ({ format: 'MessagePack', text: packed.value } as const) : undefined
  // A CBOR array can also be valid MessagePack, but it then reads as a map whose keys are numbers.
  if (messagePack !== undefined && /^(?:\{"[^\d-]|\[)/.test(messagePack.text)) return messagePack
  const cbor = withoutStackTraces(() => cborJson(data))
  return cbor.ok ? { format: 'CBOR', text: cbor.value } : messagePack
}

/**
 * Most attempts to guess the format fail, and capturing a stack trace for each error would take longer than searching
 * the record.
 */
function withoutStackTraces<Value>(run: () => Value): Value {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    return run()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
