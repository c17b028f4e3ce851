import { BLOCK_BYTES } from '@gregor/base'

/** For smaller writes, the extra writes for the unaligned ends cost more than direct I/O saves. */
export const DIRECT_BYTES_MIN = 192 * 1024

export const floorToBlock = (position: number): number => position - (position % BLOCK_BYTES)

export const bytesToNextBlock = (position: number): number => (BLOCK_BYTES - (position % BLOCK_BYTES)) % BLOCK_BYTES

/**
 * Returns the same bytes as `chunks`, as aligned views of whole blocks. The chunks must add up to whole blocks. Blocks
 * that are already aligned in memory stay in place, and the others are copied into `stage`. If the stage fills up, the
 * result ends there.
 */
export function alignChunks(
  chunks: readonly Uint8Array[],
  stage: Uint8Array,
  isAligned: (buffer: ArrayBufferLike) => boolean
): Uint8Array[] {
  const views: Uint8Array[] = []
  let viewStart = 0
  let staged = 0
  for (const chunk of chunks) {
    const start = bytesToNextBlock(staged)
    const end = start + floorToBlock(chunk.length - start)
    let rest = chunk
    if (end > start && (chunk.byteOffset + start) % BLOCK_BYTES === 0 && isAligned(chunk.buffer)) {
      stage.set(chunk.subarray(0, start), staged)
      staged += start
      if (staged > viewStart) views.push(stage.subarray(viewStart, staged))
      views.push(chunk.subarray(start, end))
      viewStart = staged
      rest = chunk.subarray(end)
    }
    const copied = rest.subarray(0, stage.length - staged)
    stage.set(copied, staged)
    staged += copied.length
    if (copied.length < rest.length) break
  }
  if (staged > viewStart) views.push(stage.subarray(viewStart, staged))
  return views
}
