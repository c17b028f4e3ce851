import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-constant-imports-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

/** Bundles `main.js` into the directory `out`, with one chunk for each of the other files. */
async function bundle(files: Readonly<Record<string, string>>): ReturnType<typeof run> {
  for (const [name, source] of Object.entries(files)) await writeFile(join(directory, `${name}.js`), source)
  const groups = Object.keys(files).flatMap((name) => (name === 'main' ? [] : [{ name, test: `${name}\\.js$` }]))
  const codeSplitting = { groups, includeDependenciesRecursively: false }
  const output = {
    dir: 'out',
    format: 'cjs',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name].cjs',
    codeSplitting
  }
  const script = `
    import { build } from 'rolldown'
    import { constantImports } from '${pathToFileURL(join(repository, 'scripts/bundle/constant-imports.mjs')).href}'
    await build({
      cwd: ${JSON.stringify(directory)},
      input: 'main.js',
      preserveEntrySignatures: false,
      plugins: [constantImports],
      output: ${JSON.stringify(output)}
    })`
  return run(process.execPath, ['--input-type=module', '--eval', script], { cwd: repository })
}

test('functions, classes and constants are imported without getters', async () => {
  const shared = `
    export const sizes = [1, 2]
    export function sum(...values) { return values.reduce((total, value) => total + value) }
    export async function* nothing() {}
    export class Box { value = 7 }`
  const main = `
    import { Box, nothing, sizes, sum } from './shared.js'
    class Crate extends Box {}
    console.log(sum(...sizes, new Crate().value), nothing.name)`
  expect(await bundle({ main, shared })).toMatchObject({ code: 0 })
  expect(await run(process.execPath, [join(directory, 'out/main.cjs')])).toMatchObject({ stdout: '10 nothing\n' })
  expect(await readFile(join(directory, 'out/shared.cjs'), 'utf8')).not.toContain('defineProperty')
  expect(await readFile(join(directory, 'out/main.cjs'), 'utf8')).not.toContain('require_shared.')
})

test.each([
  ['let count = 0', 'count++'],
  ['var count = /* @__PURE__ */ Number(0)', 'count += 1'],
  ['var count = class {}', '[, count = 1] = process.argv'],
  ['function count() {}', '({ env: { ...count } } = process)'],
  ['let count', 'for (count of process.argv);']
])('the build fails if a chunk exports `%s` and runs `%s`', async (declaration, assignment) => {
  const shared = `export ${declaration}; export function increment() { ${assignment} }`
  const main = "import { count, increment } from './shared.js'; increment(); console.log(count)"
  expect(await bundle({ main, shared })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('shared.cjs exports count and assigns to a variable with that name')
  })
})

test('the build suggests a rename if an unrelated variable has the name of an export', async () => {
  const shared = `
    export function count() { return 1 }
    export function length(values) { let count = 0; for (const _ of values) count++; return count }`
  const main = "import { count, length } from './shared.js'; console.log(count(), length(process.argv))"
  expect(await bundle({ main, shared })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('rename the variable if it is a different one')
  })
})

test('the build fails if chunks import each other', async () => {
  const even = "import { isOdd } from './odd.js'; export const isEven = (n) => n === 0 || isOdd(n - 1)"
  const odd = "import { isEven } from './even.js'; export const isOdd = (n) => n !== 0 && isEven(n - 1)"
  const main = "import { isEven } from './even.js'; console.log(isEven(4))"
  expect(await bundle({ main, even, odd })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('imports itself through other chunks')
  })
})
