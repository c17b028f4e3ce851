// raft-ts is compiled as an ES module. This script adds a CommonJS build with its own type declarations. npm runs it
// before packing.
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { mergeTypes } from './types.mjs'

const compiled = (name) => fileURLToPath(new URL(`../../packages/shared/raft-ts/dist/${name}`, import.meta.url))
const bundle = await rolldown({ input: compiled('index.js') })
await bundle.write({ file: compiled('index.cjs'), format: 'cjs' })
await bundle.close()
await mergeTypes({ input: { index: compiled('index.d.ts') }, dir: compiled(''), entryFileNames: '[name].d.cts' })
