// Merges the compiled packages, and what they use of others, into the files of the published package `gregor`, in dist:
// scripts/bundle/groups.mjs says which there are.
// Node spends about a millisecond on each file that it loads, and npm about as much on each that it installs. Functions
// and classes keep their names, and source maps lead to the TypeScript (`node --enable-source-maps`). packages/apps/server/bin/gregor.cjs
// uses the result, too.
import { cpSync, readFileSync, renameSync, rmSync, utimesSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { bundleConsole } from './bundle/console.mjs'
import { groups } from './bundle/groups.mjs'
import { licenses } from './bundle/licenses.mjs'
import { libraries } from './bundle/libraries.mjs'
import { shrinkLibraries } from './bundle/shrink-libraries.mjs'

const require = createRequire(import.meta.url)
const { isBundleFresh } = require('../packages/apps/server/bin/fresh-bundle.cjs')
if (isBundleFresh()) process.exit(0)

const root = fileURLToPath(new URL('..', import.meta.url))
const folder = join(root, 'dist')
const startedAt = new Date()
const staging = join(root, '.tmp', `dist-${process.pid}`)
const compiled = (path) => join(root, 'packages', path)

/** Packages that npm installs beside this one: they have native code for each platform in packages of their own. */
const beside = Object.keys(require('../package.json').dependencies)
/** Used by calls of grpc-js that nobody makes here. */
const unused = ['@grpc/proto-loader']
/** node-forge loads all its parts, and reading key stores needs none of these. */
const unusedOfForge = /\/node-forge\/lib\/(?:aesCipherSuites|ed25519|kem|log|pkcs7|ssh|tls)\.js$/

await merge({
  cli: compiled('apps/server/dist/cli.js'),
  ...libraries('.js'),
  // Loaded by threads or processes of their own.
  'batch-worker': compiled('apps/server/dist/io/batch-worker.js'),
  'compaction-worker': compiled('apps/server/dist/io/compaction-worker.js'),
  'record-worker': compiled('services/console-api/dist/io/record-worker.js'),
  'schema-worker': compiled('shared/schemas/dist/io/schema-worker.js'),
  'survey-worker': compiled('apps/server/dist/io/survey-worker.js')
})
copyBinaries()
await bundleConsole(join(staging, 'console'))
// As old as what it was made of: a build that ran meanwhile is newer.
utimesSync(join(staging, 'cli.cjs'), startedAt, startedAt)
// Brokers may start meanwhile: the new one takes the place of the old one at once.
const old = `${staging}-old`
let isThere = false
while (!isThere) {
  moveUnless('ENOENT', folder, old)
  // Another build may just have put its own there.
  isThere = moveUnless('ENOTEMPTY', staging, folder)
  rmSync(old, { recursive: true, force: true })
}

/** Returns false when it failed with `code`. */
function moveUnless(code, from, to) {
  try {
    renameSync(from, to)
    return true
  } catch (error) {
    if (error.code === code) return false
    throw error
  }
}

/** Merges what the files of `input` load, into as many files as there are groups and inputs. */
async function merge(input) {
  const bundle = await rolldown({
    cwd: root,
    input,
    platform: 'node',
    // Else a constant that two files share, such as the version, becomes a file of its own.
    optimization: { inlineConst: { mode: 'all' } },
    // Modules of the packages do nothing but declare: those of which nothing is used are left out.
    treeshake: { moduleSideEffects: [{ test: /\/packages\/[^/]+\/[^/]+\/dist\//, sideEffects: false }] },
    plugins: [
      { name: 'what-stays-outside', resolveId: outside },
      { name: 'what-stays-empty', load: (id) => (unusedOfForge.test(id) ? '' : null) },
      licenses('licenses.txt'),
      shrinkLibraries({ except: ['broker', 'cli', 'host'] }),
      { name: 'maps-of-the-compiler', load: withMap }
    ]
  })
  await bundle.write({
    dir: staging,
    format: 'cjs',
    strict: true,
    sourcemap: true,
    // The sources have them, and licenses.txt has the licenses.
    comments: false,
    // Shorter names of variables save a seventh of the compressed code. Lines and stack traces stay readable.
    minify: { mangle: { keepNames: true }, compress: false, codegen: { removeWhitespace: false } },
    // V8 keeps a file in memory, with two bytes for every character as soon as one of them is not Latin.
    charset: 'ascii',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name].cjs',
    codeSplitting: { groups }
  })
  await bundle.close()
}

/** Imports that stay imports. */
function outside(id, importer) {
  if (isBuiltin(id) || unused.includes(id)) return { id, external: true }
  if (!beside.includes(id)) return null
  const here = require.resolve(id)
  const there = resolveFrom(importer, id)
  if (here !== there) throw new Error(`${id} is ${here} for the package but ${there} for ${importer}: let them agree`)
  return { id, external: true }
}

/** A compiled file with its map, so that maps lead back to the sources and not to what the compiler wrote. */
function withMap(id) {
  if (!id.startsWith(join(root, 'packages'))) return null
  return { code: readFileSync(id, 'utf8'), map: JSON.parse(readFileSync(`${id}.map`, 'utf8')) }
}

/**
 * What merged code of others looks for beside its file: LevelDB for each platform that Node has binaries for, and zstd for
 * versions of Node without it.
 */
function copyBinaries() {
  const level = dirname(resolveFrom(resolveFrom(compiled('broker/log/package.json'), 'level'), 'classic-level'))
  cpSync(join(level, 'prebuilds'), join(staging, 'prebuilds'), {
    recursive: true,
    filter: (path) => !/android|ia32|armv6/.test(path.slice(level.length))
  })
  const zstd = dirname(resolveFrom(compiled('shared/protocol/package.json'), '@bokuweb/zstd-wasm'))
  cpSync(join(zstd, 'zstd.wasm'), join(staging, 'zstd.wasm'))
}

function resolveFrom(file, name) {
  return createRequire(file).resolve(name)
}
