// Resolves imports of the project's packages to their source, so that tests need no build. Jest caches the results of a
// resolver, whereas it would match every import against each pattern of a `moduleNameMapper` in every test file.
const { readdirSync, readFileSync } = require('node:fs')
const path = require('node:path')

const sources = new Map()
const packages = path.join(__dirname, '../../../packages')
for (const group of readdirSync(packages)) {
  for (const name of readdirSync(path.join(packages, group))) addExports(path.join(packages, group, name))
}

function addExports(directory) {
  const { name, exports = {} } = JSON.parse(readFileSync(path.join(directory, 'package.json'), 'utf8'))
  for (const [entry, target] of Object.entries(exports)) {
    const source = (target.import ?? target).default?.replace('./dist/', 'src/').replace(/\.js$/, '.ts')
    if (source) sources.set(name + entry.slice(1), path.join(directory, source))
  }
}

/** An export such as `./messages/*` has a wildcard for the last part of the specifier. */
function sourceOf(specifier) {
  return sources.get(specifier) ?? sources.get(`${path.dirname(specifier)}/*`)?.replace('*', path.basename(specifier))
}

module.exports = (specifier, options) => {
  // Only the replacement for fast-check, which is in this directory, imports the real package.
  if (specifier === 'fast-check' && options.basedir !== __dirname) return path.join(__dirname, 'fast-check.ts')
  return sourceOf(specifier) ?? options.defaultResolver(specifier, options)
}
