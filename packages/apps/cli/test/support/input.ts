import { Readable } from 'node:stream'
import { type InputForm, inputLines } from '../../src/commands/produce/input-lines.ts'

/** Reads the input in chunks of `size` bytes, as `gregor produce` would read it from a pipe. */
export function blocksOf(input: string | Buffer, form: InputForm, remarks: string[], size = 65_536) {
  const bytes = Buffer.from(input)
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size)
  )
  return inputLines(Readable.from(chunks), { ...form, bytesMax: 1000, remark: (line) => void remarks.push(line) })
}
