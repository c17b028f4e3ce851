// Bundles the compiled packages and their dependencies into dist, for the published package `gregor`.
// scripts/bundle/groups.mjs defines the chunks. Bundling saves time, because Node takes about a millisecond to load
// each file, and npm takes about as long to install one. Functions and classes keep their names. Source maps point to
// the TypeScript sources (`node --enable-source-maps`). packages/apps/server/bin/gregor.cjs also uses the bundle.
import { cpSync, readFileSync, renameSync, rmSync, utimesSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'
import { bundleConsole } from './bundle/console.mjs'
import { constantImports } from './bundle/constant-imports.mjs'
import { groups } from './bundle/groups.mjs'
import { licenses } from './bundle/licenses.mjs'
import { libraries } from './bundle/libraries.mjs'
import { minifyChunks } from './bundle/minify-chunks.mjs'
import { omitUnusedModules } from './bundle/unused-modules.mjs'

const require = createRequire(import.meta.url)
const { isBundleFresh } = require('../packages/apps/server/bin/fresh-bundle.cjs')
if (isBundleFresh()) process.exit(0)

const root = fileURLToPath(new URL('..', import.meta.url))
const directory = join(root, 'dist')
const startedAt = new Date()
const staging = join(root, '.tmp', `dist-${process.pid}`)
const compiled = (path) => join(root, 'packages', path)

/** These dependencies are not bundled, so that npm installs their native code or WebAssembly. */
const beside = Object.keys(require('../package.json').dependencies)
/** These modules are optional native parts of ssh2 and pg, or serve grpc-js features that Gregor does not use. */
const unused = ['cpu-features', './crypto/build/Release/sshcrypto.node', 'pg-native', '@grpc/proto-loader']
/** The chunks that contain the code for handling requests. */
const requestPath = ['broker', 'core', 'node']

await merge({
  cli: compiled('apps/server/dist/cli.js'),
  ...libraries('.js'),
  // Entry points of worker threads and child processes.
  'batch-worker': compiled('apps/server/dist/io/threads/batch-worker.js'),
  'compaction-worker': compiled('apps/server/dist/io/threads/compaction-worker.js'),
  'connector-process': compiled('services/connect/dist/io/connector-process.js'),
  'engine-worker': compiled('services/sql/dist/io/engine-worker.js'),
  'follow-process': compiled('services/sql/dist/io/follow-process.js'),
  'query-task': compiled('services/sql/dist/io/query-task.js'),
  'query-process': compiled('services/sql/dist/io/query-process.js'),
  'record-worker': compiled('services/console-api/dist/io/record-worker.js'),
  'schema-worker': compiled('services/registry/dist/io/schema-worker.js'),
  'survey-worker': compiled('apps/server/dist/io/threads/survey-worker.js'),
  'validation-process': compiled('services/connect/dist/io/validation-process.js')
})
copyBinaries()
await bundleConsole(join(staging, 'console'))
// Set the bundle's timestamp to the time when bundling started, so that the bundle is considered stale if a build ran
// in the meantime.
utimesSync(join(staging, 'cli.cjs'), startedAt, startedAt)
// Brokers may be starting right now, so use a rename to install the new bundle.
const old = `${staging}-old`
let isThere = false
while (!isThere) {
  moveUnless('ENOENT', directory, old)
  // A concurrent build may have just installed its own bundle.
  isThere = moveUnless('ENOTEMPTY', staging, directory)
  rmSync(old, { recursive: true, force: true })
}

/** Returns false if the rename fails with `code`. */
function moveUnless(code, from, to) {
  try {
    renameSync(from, to)
    return true
  } catch (error) {
    if (error.code === code) return false
    throw error
  }
}

/** Bundles the `input` files into one file per input and one per chunk group. */
async function merge(input) {
  const bundle = await rolldown({
    cwd: root,
    input,
    platform: 'node',
    // The source maps already name the file of each module.
    experimental: { attachDebugInfo: 'none' },
    // Without this option, a constant that two files share, such as the version, would get its own chunk.
    optimization: { inlineConst: { mode: 'all' } },
    // The packages' modules have no side effects, so unused ones can be dropped.
    treeshake: { moduleSideEffects: [{ test: /\/packages\/[^/]+\/[^/]+\/dist\//, sideEffects: false }] },
    plugins: [
      { name: 'what-stays-outside', resolveId: outside },
      omitUnusedModules,
      licenses('licenses.txt'),
      constantImports,
      minifyChunks({
        traceable: ['basics', 'broker', 'cli', 'core', 'host', 'index', 'node', 'test-cluster', 'testing']
      }),
      { name: 'maps-of-the-compiler', load: withMap }
    ]
  })
  await bundle.write({
    dir: staging,
    format: 'cjs',
    strict: true,
    // The global Buffer is a getter, which V8 calls on every use.
    intro: ({ name }) => (requestPath.includes(name) ? 'const { Buffer } = require("node:buffer");' : ''),
    // Jest rejects import() unless it runs with --experimental-vm-modules.
    dynamicImportInCjs: false,
    sourcemap: true,
    // The staging directory is one level deeper than dist.
    sourcemapPathTransform: (path) => path.slice('../'.length),
    // Strip comments from the bundle. The license texts are collected in licenses.txt instead.
    comments: false,
    // The minifyChunks plugins do the minifying.
    minify: false,
    minifyInternalExports: true,
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name].cjs',
    codeSplitting: { groups }
  })
  await bundle.close()
}

/** Resolves the imports that stay external. */
function outside(id, importer) {
  if (isBuiltin(id) || unused.includes(id)) return { id, external: true }
  if (!beside.includes(id)) return null
  const here = require.resolve(id)
  const there = resolveFrom(importer, id)
  if (here !== there)
    throw new Error(
      `${id} resolves to ${here} for the package but to ${there} for ${importer}: use the same version in both`
    )
  return { id, external: true }
}

/** Loads a compiled file with its source map, so that the bundle's maps point to the TypeScript. */
function withMap(id) {
  if (!id.startsWith(join(root, 'packages'))) return null
  return { code: readFileSync(id, 'utf8'), map: JSON.parse(readFileSync(`${id}.map`, 'utf8')) }
}

/** Copies the binaries that LevelDB loads at run time. There is one binary for each platform that Node supports. */
function copyBinaries() {
  const level = dirname(resolveFrom(resolveFrom(compiled('broker/log/package.json'), 'level'), 'classic-level'))
  cpSync(join(level, 'prebuilds'), join(staging, 'prebuilds'), {
    recursive: true,
    filter: (path) => !/android|ia32|armv6/.test(path.slice(level.length))
  })
}

function resolveFrom(file, name) {
  return createRequire(file).resolve(name)
}
