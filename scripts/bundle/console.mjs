// Builds the console's browser assets. When run directly, it rebuilds dist/console and prints the sizes.
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { rolldown } from 'rolldown'
import { licenses } from './licenses.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const sources = join(root, 'packages/services/console/src')
const read = (path) => readFileSync(join(sources, path), 'utf8')

/** Size budgets in gzipped bytes. `firstLoad` covers everything that the overview page needs. */
const budgets = { firstLoad: 60_000, everything: 150_000 }
/** A lower `memLevel` makes zlib start new Huffman tables more often, which suits minified code. */
const GZIP = { level: 9, memLevel: 6 }

/** Each file is compressed separately, so small pages take less space if they share a file. */
const groups = [
  { name: 'ui', test: /console[\\/]src[\\/](?:ui|io)[\\/]|node_modules[\\/]@?preact/ },
  // The pages of topics and groups share these files with the pages below, which they should not load.
  { name: 'parts', test: /src[\\/]areas[\\/](?!charts|overview|sql)/, minShareCount: 2 },
  {
    name: 'cluster',
    test: /src[\\/]areas[\\/](?:access|brokers|connectors|jobs|links|moves|quorum|transactions)[\\/]index/
  }
]

/** uPlot's static helpers keep its bar, step and spline charts in the bundle. The console draws only straight lines. */
const omitPlotHelpers = {
  name: 'omit-plot-helpers',
  transform: (code, id) => (id.endsWith('uPlot.esm.js') ? code.replace(/^uPlot\.assign = [^]*(?=^export )/m, '') : null)
}

/**
 * Writes only the gzipped form of each file (NAME.gz), which keeps the package small. Every file name except index.html
 * contains a hash.
 */
export async function bundleConsole(directory) {
  const output = await scripts()
  const chunks = output.filter(({ type }) => type === 'chunk')
  const main = chunks.find(({ isEntry }) => isEntry)
  const overview = chunks.find(({ name }) => name === 'overview')
  const style = hashed('styles', 'css', styles())
  const icon = hashed('icon', 'svg', read('icon.svg'))
  const page = {
    fileName: 'index.html',
    code: read('index.html')
      .replace('main.js', main.fileName)
      .replace('styles.css', style.fileName)
      .replace('icon.svg', icon.fileName)
  }
  const files = new Map([page, style, icon, ...chunks].map(({ fileName, code }) => [fileName, gzipSync(code, GZIP)]))
  const sizeOf = (names) => [...new Set(names)].reduce((sum, name) => sum + files.get(name).length, 0)
  const sizes = {
    firstLoad: sizeOf(withImports([page, style, icon, main, overview], chunks)),
    everything: sizeOf(files.keys())
  }
  for (const [name, budget] of Object.entries(budgets)) {
    if (sizes[name] > budget) throw new Error(`the console is too large: ${name} has ${sizes[name]} of ${budget} bytes`)
  }
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  for (const [name, bytes] of files) writeFileSync(join(directory, `${name}.gz`), bytes)
  writeFileSync(join(directory, 'licenses.txt'), output.find(({ fileName }) => fileName === 'licenses.txt').source)
  return sizes
}

async function scripts() {
  const bundle = await rolldown({
    cwd: root,
    input: { main: join(sources, 'main.tsx') },
    platform: 'browser',
    transform: { define: { RUNBOOKS: JSON.stringify(runbooks()) } },
    plugins: [omitPlotHelpers, licenses('licenses.txt')],
    onLog: (level, log, handle) => handle(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log)
  })
  const { output } = await bundle.generate({
    format: 'esm',
    minify: true,
    comments: false,
    hashCharacters: 'hex',
    entryFileNames: '[name]-[hash].js',
    chunkFileNames: '[name]-[hash].js',
    codeSplitting: { groups }
  })
  await bundle.close()
  return output
}

/** The console shows a runbook from its first section on, and wraps the lines itself. */
function runbooks() {
  const shown = (text) =>
    text
      .slice(text.indexOf('## '))
      .trim()
      .replaceAll(/(?<=\S)\n(?: +|(?![\n|]|- ))/g, ' ')
  const directory = join(root, 'docs/runbooks')
  return readdirSync(directory).map((file) => [
    file.replace('.md', ''),
    shown(readFileSync(join(directory, file), 'utf8'))
  ])
}

/**
 * Builds one style sheet by concatenating uPlot's styles, the frame's styles (sorted by name) and each area's styles.
 */
function styles() {
  const sheetsIn = (directory) =>
    readdirSync(join(sources, directory), { recursive: true })
      .filter((name) => name.endsWith('.css'))
      .sort((a, b) => a.localeCompare(b))
      .map((name) => read(join(directory, name)))
  const plots = readFileSync(createRequire(sources).resolve('uplot/dist/uPlot.min.css'), 'utf8')
  return [plots, ...sheetsIn('styles'), ...sheetsIn('areas')]
    .join('\n')
    .replaceAll(/\/\*.*?\*\//gs, '')
    .replaceAll(/\s*\n\s*/g, ' ')
    .replaceAll(/ *([{};]) */g, '$1')
    .replaceAll(/([:,]) /g, '$1')
    .replaceAll(';}', '}')
}

function hashed(name, extension, code) {
  return { fileName: `${name}-${createHash('sha256').update(code).digest('hex').slice(0, 8)}.${extension}`, code }
}

/** Returns the given files and all files that they import statically. */
function withImports(files, chunks) {
  const names = new Set(files.map(({ fileName }) => fileName))
  for (const name of names) {
    for (const imported of chunks.find(({ fileName }) => fileName === name)?.imports ?? []) names.add(imported)
  }
  return names
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(await bundleConsole(join(root, 'dist/console')))
