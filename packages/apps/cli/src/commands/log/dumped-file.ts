import type { FileHandle } from '@gregor/base'

/** The file to dump. */
export interface DumpedFile {
  /** As given on the command line. */
  readonly path: string
  /** Its name without the folder, which tells the type. */
  readonly name: string
  readonly file: FileHandle
  readonly sizeBytes: number
}

/** The content of a file that is always small. */
export async function readAll({ file, sizeBytes }: DumpedFile): Promise<Buffer> {
  const bytes = Buffer.alloc(sizeBytes)
  const filled = await file.read(bytes, 0)
  return bytes.subarray(0, filled)
}
