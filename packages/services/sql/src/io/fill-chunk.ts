import type { DuckDBDataChunk } from '@duckdb/node-api'
import type { Vector } from '@duckdb/node-bindings'
import { type Chunk, INLINE_BYTES_MAX, STRING_BYTES, type VectorData } from '../engine/chunk.ts'
import { engineModule } from './engine-module.ts'

/** Copies a chunk into DuckDB with a few calls per column. This modifies the chunk, so it cannot be used again. */
export function fillChunk(target: DuckDBDataChunk, { rows, columns }: Chunk): void {
  const { bindings } = engineModule()
  target.rowCount = rows
  for (const [index, column] of columns.entries())
    fillVector(bindings.data_chunk_get_vector(target.chunk, index), column)
}

function fillVector(vector: Vector, { count, validity, data, heap, elements, members = [] }: VectorData): void {
  if (count === 0) return
  const { bindings } = engineModule()
  if (elements !== undefined) {
    bindings.list_vector_reserve(vector, elements.count)
    bindings.list_vector_set_size(vector, elements.count)
    fillVector(bindings.list_vector_get_child(vector), elements)
  }
  for (const [index, member] of members.entries()) fillVector(bindings.struct_vector_get_child(vector, index), member)
  if (heap !== undefined && heap.byteLength > 0) moveStrings(vector, data, heap)
  if (data.byteLength > 0) bindings.copy_data_to_vector(vector, 0, data, 0, data.byteLength)
  bindings.vector_ensure_validity_writable(vector)
  bindings.copy_data_to_vector_validity(vector, 0, validity, 0, validity.byteLength)
}

/** Stores the whole heap as one string that the vector owns, and points each row at its part of that string. */
function moveStrings(vector: Vector, data: ArrayBuffer, heap: ArrayBuffer): void {
  const { bindings } = engineModule()
  bindings.vector_assign_string_element_len(vector, 0, new Uint8Array(heap))
  const stored = Buffer.from(bindings.vector_get_data(vector, STRING_BYTES))
  if (stored.readUInt32LE(0) !== heap.byteLength) throw new Error('DuckDB did not accept the strings of a chunk')
  const [low, high] = [stored.readUInt32LE(8), stored.readUInt32LE(12)]
  const words = new Uint32Array(data)
  for (let at = 0; at < words.length; at += STRING_BYTES / 4) {
    if (words[at]! <= INLINE_BYTES_MAX) continue
    const address = low + words[at + 2]!
    words[at + 2] = address
    words[at + 3] = address > 0xffff_ffff ? high + 1 : high
  }
}
