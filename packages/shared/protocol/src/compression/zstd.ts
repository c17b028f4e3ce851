import type * as Wasm from '@bokuweb/zstd-wasm'
import * as zlib from 'node:zlib'
import { corrupt, isBeyondOutputMax, tooLarge } from './faults.ts'
import { zstdFrames } from './zstd-frames.ts'

/** The zstd functions in node:zlib, which were added in Node 22.15. */
interface ZstdOfNode {
  zstdCompressSync(data: Uint8Array, options: { params: Record<number, number> }): Buffer
  zstdDecompressSync(data: Uint8Array, options: { maxOutputLength: number }): Buffer
}

type ZstdOfWasm = typeof Wasm

/** ZSTD_c_compressionLevel and ZSTD_CLEVEL_DEFAULT from zstd.h. */
const LEVEL_PARAMETER = 100
const LEVEL_DEFAULT = 3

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
    const { start, end, contentBytes, contentBytesMax } = frame
    if (contentBytes !== undefined && contentBytes > bytesLeft) throw tooLarge('zstd', bytesMax)
    const part = decompressFrame(data.subarray(start, end), {
      capacity: contentBytes ?? Math.min(contentBytesMax, bytesLeft),
      cut: contentBytes === undefined && contentBytesMax > bytesLeft,
      bytesMax
    })
    parts.push(part)
    bytesLeft -= part.length
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
}

interface Bounds {
  /** The size of the buffer for the decompressed content. */
  readonly capacity: number
  /** True if the buffer may be too small for the frame's content. */
  readonly cut: boolean
  readonly bytesMax: number
}

function decompressFrame(frame: Buffer, { capacity, cut, bytesMax }: Bounds): Buffer {
  try {
    if (node) return node.zstdDecompressSync(frame, { maxOutputLength: Math.max(capacity, 1) })
    return view(loadedWasm().decompress(frame, { defaultHeapSize: Math.max(capacity, 1) }))
  } catch (cause) {
    if (cut || isBeyondOutputMax(cause)) throw tooLarge('zstd', bytesMax)
    throw corrupt('zstd', 'frame cannot be decompressed', cause)
  }
}

function loadedWasm(): ZstdOfWasm {
  if (!wasm) throw new Error('zstd was used before prepareZstd() completed')
  return wasm
}

const view = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
