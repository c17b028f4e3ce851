// Adds type declarations to the bundle that scripts/bundle.mjs builds. Only the published package needs them.
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { libraries } from './libraries.mjs'
import { mergeTypes } from './types.mjs'

const directory = fileURLToPath(new URL('../../dist', import.meta.url))
// Every run of bundle.mjs recreates the directory.
if (!existsSync(`${directory}/index.d.cts`)) {
  await mergeTypes({ input: libraries('.d.ts'), dir: directory, entryFileNames: '[name].d.cts' })
}
