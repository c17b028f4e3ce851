import type { FileHandle } from '@gregor/base'

export interface DumpedFile {
  readonly path: string
  readonly name: string
  readonly file: FileHandle
  readonly sizeBytes: number
}

/** Use this only for file types that are always small. */
export async function readAll({ file, sizeBytes }: DumpedFile): Promise<Buffer> {
  const bytes = Buffer.alloc(sizeBytes)
  const filled = await file.read(bytes, 0)
  return bytes.subarray(0, filled)
}
