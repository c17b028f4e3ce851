// Adds to the compiled package raft-ts, which is of ES modules, one file for CommonJS, with its types. npm runs this before
// it packs.
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { mergeTypes } from './bundle/types.mjs'

const compiled = (name) => fileURLToPath(new URL(`../packages/shared/raft-ts/dist/${name}`, import.meta.url))
const bundle = await rolldown({ input: compiled('index.js') })
await bundle.write({ file: compiled('index.cjs'), format: 'cjs' })
await bundle.close()
await mergeTypes({ input: { index: compiled('index.d.ts') }, dir: compiled(''), entryFileNames: '[name].d.cts' })
