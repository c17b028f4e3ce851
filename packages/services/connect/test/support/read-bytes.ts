import { openReader } from '../../src/connectors/file-source/open-reader.ts'
import { fileSourcePlugins } from '../../src/connectors/file-source/plugins.ts'
import { type FileRow, fileStart, UnreadableFile } from '../../src/formats/read/reader.ts'
import { Config } from '../../src/kit/index.ts'
import { plainJson } from '../../src/values/plain-json.ts'

/**
 * Reads a file from memory. `texts` contains each row's JSON or error message, followed by any error for the file as a
 * whole.
 */
export async function readBytes(
  content: string | Buffer,
  given: Record<string, string>,
  from = fileStart,
  chunkBytes = 1 << 16
) {
  const bytes = Buffer.from(content)
  const reader = await openReader(new Config(new Map(Object.entries(given)), fileSourcePlugins[0]!.keys))
  async function* read(start: number, end: number): AsyncGenerator<Buffer> {
    for (let at = start; at < end; at += chunkBytes) yield bytes.subarray(at, Math.min(end, at + chunkBytes))
  }
  const rows: FileRow[] = []
  const failure: string[] = []
  try {
    for await (const group of reader({ size: bytes.length, read }, from)) rows.push(...group)
  } catch (error) {
    if (!(error instanceof UnreadableFile)) throw error
    failure.push(`unreadable: ${error.message}`)
  }
  return {
    rows,
    texts: [...rows.map((row) => ('problem' in row ? row.problem : plainJson(row.schema, row.value))), ...failure]
  }
}
