import { err, ok, type Result } from '@gregor/base'
import { Decoder, decodeTimestampToTimeSpec, EXT_TIMESTAMP, ExtData } from '@msgpack/msgpack'
import { bytesJson, limits, nameJson, numberJson, problems, timeJson } from './json-text.ts'

const options = {
  useBigInt64: true,
  // Keys are quoted so that they keep their order in a JavaScript object, even if they look like integers.
  mapKeyConverter: (key: unknown) => nameJson(jsonOf(key, 0)),
  // The default codec would round timestamps to milliseconds.
  extensionCodec: { tryToEncode: () => null, decode: (data: Uint8Array, type: number) => new ExtData(type, data) }
}

/** Converts one MessagePack value to JSON text. */
export function messagePackJson(data: Buffer): Result<string, string> {
  const problem = sizeProblem(data)
  if (problem !== undefined) return err(problem)
  try {
    return ok(jsonOf(new Decoder(options).decode(data), 0))
  } catch (error) {
    return err((error as Error).message)
  }
}

function jsonOf(value: unknown, depth: number): string {
  if (typeof value === 'number' || typeof value === 'bigint') return numberJson(String(value))
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (value instanceof ExtData) return extensionJson(value.type, value.data as Uint8Array)
  if (ArrayBuffer.isView(value)) return bytesJson(value as Uint8Array)
  if (depth === limits.depth) throw new RangeError(problems.depth)
  if (Array.isArray(value)) return `[${value.map((item) => jsonOf(item, depth + 1)).join()}]`
  const members = Object.entries(value).map(([name, item]) => `${name}:${jsonOf(item, depth + 1)}`)
  return `{${members.join()}}`
}

function extensionJson(type: number, data: Uint8Array): string {
  const time = type === EXT_TIMESTAMP ? decodeTimestampToTimeSpec(data) : undefined
  return (time && timeJson(time.sec, time.nsec)) ?? `{"extension":${type},"data":${bytesJson(data)}}`
}

/**
 * For each type byte from 0xc0 to 0xdf: the size of its length field, and the total size of its other fixed-size
 * fields.
 */
const lengthBytes = [0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4]
const fixedBytes = [0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 0, 0, 0, 0, 0, 0, 0]

/**
 * Checks that the data holds exactly the items that it declares. The library allocates each array at its declared
 * length, so a few kilobytes of nested array headers would otherwise exhaust the heap.
 */
function sizeProblem(data: Buffer): string | undefined {
  if (data.length > limits.bytes) return problems.bytes
  let at = 0
  for (let read = 0, declared = 1; read < declared; read++) {
    if (declared - read > data.length - at) return problems.truncated
    if (declared > limits.items) return problems.items
    const type = data[at++]!
    if (type < 0x80 || type >= 0xe0) continue
    if (type < 0xa0) declared += (type & 0x0f) * (type < 0x90 ? 2 : 1)
    else if (type < 0xc0) at += type & 0x1f
    else {
      const size = lengthBytes[type - 0xc0]!
      if (at + size > data.length) return problems.truncated
      const length = size === 0 ? 0 : data.readUIntBE(at, size)
      at += size + fixedBytes[type - 0xc0]!
      if (type < 0xdc) at += length
      else declared += length * (type < 0xde ? 1 : 2)
    }
  }
  if (at === data.length) return undefined
  return at > data.length ? problems.truncated : problems.trailing
}
