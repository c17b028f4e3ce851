// Adds a CommonJS build and its type declarations to raft-ts, which is compiled as an ES module. npm runs this script
// before packing.
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { mergeTypes } from './types.mjs'

const compiled = (name) => fileURLToPath(new URL(`../../packages/shared/raft-ts/dist/${name}`, import.meta.url))
const bundle = await rolldown({ input: compiled('index.js') })
await bundle.write({ file: compiled('index.cjs'), format: 'cjs' })
await bundle.close()
await mergeTypes({ input: { index: compiled('index.d.ts') }, dir: compiled(''), entryFileNames: '[name].d.cts' })
