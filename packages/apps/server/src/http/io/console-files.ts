import { readFile } from 'node:fs/promises'

/** The build puts the console's files next to the bundles in the top-level `dist` directory. */
const directory = new URL(
  import.meta.url.endsWith('.cjs') ? 'console/' : '../../../../../../dist/console/',
  import.meta.url
)

/** Returns one of the console's files, gzip-compressed, or undefined if no file has this name. */
export async function readConsoleFile(name: string): Promise<Buffer | undefined> {
  if (!/^\w[\w.-]{0,100}$/.test(name)) return undefined
  return readFile(new URL(`${name}.gz`, directory)).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
}
