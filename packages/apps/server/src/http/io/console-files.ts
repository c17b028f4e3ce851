import { readFile } from 'node:fs/promises'

/** The build puts them beside the merged files in `dist` of the root. */
const folder = new URL(
  import.meta.url.endsWith('.cjs') ? 'console/' : '../../../../../../dist/console/',
  import.meta.url
)

/** A file of the console, compressed by gzip; undefined = there is none of this name. */
export async function readConsoleFile(name: string): Promise<Buffer | undefined> {
  if (!/^\w[\w.-]{0,100}$/.test(name)) return undefined
  return readFile(new URL(`${name}.gz`, folder)).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
}
