import type * as Wasm from '@bokuweb/zstd-wasm'
import * as zlib from 'node:zlib'
import { corrupt, tooLarge } from './faults.ts'
import { oneBuffer, takeOutput, type ZlibOutput } from './zlib-output.ts'
import { type ZstdFrame, zstdFrames } from './zstd-frames.ts'

/** The zstd functions in node:zlib, which were added in Node 22.15. */
interface ZstdOfNode {
  zstdCompressSync(data: Uint8Array, options: { params: Record<number, number> }): Buffer
  zstdDecompressSync(data: Uint8Array, options: { maxOutputLength: number; info: true }): ZlibOutput
}

type ZstdOfWasm = typeof Wasm

/** ZSTD_c_compressionLevel and ZSTD_CLEVEL_DEFAULT from zstd.h. */
const LEVEL_PARAMETER = 100
const LEVEL_DEFAULT = 3

/** The largest window that decoders accept by default (ZSTD_WINDOWLOG_LIMIT_DEFAULT). */
const WINDOW_BYTES_MAX = 2 ** 27
/** Producers send one frame. Every frame takes time to set up, however small it is. */
const FRAMES_MAX = 1000
/** Below this size, a frame's blocks give only a poor estimate of the size of its content. */
const ESTIMATED_BYTES_MIN = 512 * 1024

const node: ZstdOfNode | undefined = 'zstdDecompressSync' in zlib ? (zlib as unknown as ZstdOfNode) : undefined
let wasm: ZstdOfWasm | undefined
let loading: Promise<void> | undefined

/** Loads a zstd implementation, unless Node has one built in. A process must await this before it handles records. */
export function prepareZstd(): Promise<void> {
  if (node) return Promise.resolve()
  loading ??= load()
  return loading
}

async function load(): Promise<void> {
  const module = await import('@bokuweb/zstd-wasm')
  await module.init()
  wasm = module
}

export function zstdCompress(data: Uint8Array, level = LEVEL_DEFAULT): Buffer {
  if (node) return node.zstdCompressSync(data, { params: { [LEVEL_PARAMETER]: level } })
  return view(loadedWasm().compress(data, level))
}

export function zstdDecompress(data: Buffer, bytesMax: number): Buffer {
  const parts: Buffer[] = []
  let bytesLeft = bytesMax
  for (const frame of zstdFrames(data)) {
    const part = decompressFrame(data, frame, bytesLeft, bytesMax)
    parts.push(part)
    bytesLeft -= part.length
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
}

/** Returns undefined unless the data is exactly one frame, because some consumers read only the first. */
export function zstdDecompressStrictly(data: Buffer, bytesMax: number): Buffer | undefined {
  const frames = zstdFrames(data)
  if (frames.length > FRAMES_MAX) throw corrupt('zstd', `there are more than ${FRAMES_MAX} frames`)
  if (frames.some(({ contentBytes = 0 }) => contentBytes > bytesMax)) throw tooLarge('zstd', bytesMax)
  if (frames.some(({ windowBytes }) => windowBytes > WINDOW_BYTES_MAX))
    throw corrupt('zstd', `a frame needs a window of more than ${WINDOW_BYTES_MAX} bytes`)
  const [first] = frames
  return first?.start === 0 && first.end === data.length ? decompressFrame(data, first, bytesMax, bytesMax) : undefined
}

function decompressFrame(data: Buffer, frame: ZstdFrame, bytesLeft: number, bytesMax: number): Buffer {
  const { start, end, contentBytes, contentBytesMax } = frame
  if (contentBytes !== undefined && contentBytes > bytesLeft) throw tooLarge('zstd', bytesMax)
  const capacity = Math.max(contentBytes ?? Math.min(contentBytesMax, bytesLeft), 1)
  const bytes = data.subarray(start, end)
  try {
    if (!node) return view(loadedWasm().decompress(bytes, { defaultHeapSize: capacity }))
    const isSized = contentBytes !== undefined || capacity >= ESTIMATED_BYTES_MIN
    const options = isSized ? oneBuffer(capacity) : { maxOutputLength: capacity }
    return takeOutput(node.zstdDecompressSync(bytes, { ...options, info: true }))
  } catch (cause) {
    const mayNotFit = contentBytes === undefined && contentBytesMax > bytesLeft
    if (mayNotFit) throw tooLarge('zstd', bytesMax)
    throw corrupt('zstd', 'frame cannot be decompressed', cause)
  }
}

function loadedWasm(): ZstdOfWasm {
  if (!wasm) throw new Error('zstd was used before prepareZstd() completed')
  return wasm
}

const view = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
