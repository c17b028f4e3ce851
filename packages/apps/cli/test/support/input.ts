import { Readable } from 'node:stream'
import { type InputForm, inputLines } from '../../src/commands/produce/input-lines.ts'

/** Delivers the input in chunks of `size` bytes, as a pipe would. */
export function chunksOf(input: string | Buffer, size = 65_536): AsyncIterable<Buffer> {
  const bytes = Buffer.from(input)
  return Readable.from(
    Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size))
  )
}

export const blocksOf = (input: string | Buffer, form: InputForm, remarks: string[], size?: number) =>
  inputLines(chunksOf(input, size), { ...form, bytesMax: 1000, remark: (line) => void remarks.push(line) })
