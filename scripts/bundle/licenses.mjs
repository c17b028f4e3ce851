import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** A plugin that writes the licenses of all bundled third-party packages into one file next to the bundle. */
export function licenses(fileName) {
  return {
    name: 'licenses',
    generateBundle(_, bundle) {
      const directories = new Set(
        Object.values(bundle)
          .flatMap((chunk) => chunk.moduleIds ?? [])
          .flatMap((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? [])
      )
      const texts = mergeIdentical([...directories].map(licenseOf))
      const source = `This package contains code of the packages below, under their licenses.\n\n${texts.join('\n')}`
      this.emitFile({ type: 'asset', fileName, source })
    }
  }
}

/** Prints each text once, below the headings of all packages that use it. Sorted texts compress better. */
function mergeIdentical(entries) {
  const texts = [...new Set(entries.map(({ text }) => text))].sort((a, b) => a.localeCompare(b, 'en'))
  return texts.map((text) => {
    const headings = entries.filter((entry) => entry.text === text).map(({ heading }) => heading)
    return `${headings.sort((a, b) => a.localeCompare(b, 'en')).join('\n')}\n${text}`
  })
}

function licenseOf(directory) {
  const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'))
  const texts = licenseFiles(directory).map((file) => `\n${readFileSync(file, 'utf8').trim()}\n`)
  return { heading: `=== ${name} ${version}: ${license}`, text: texts.join('') }
}

/**
 * Returns the license files of the package, including the licenses of libraries that are compiled into its native code.
 */
function licenseFiles(directory) {
  const libraries = join(directory, 'deps')
  const files = existsSync(libraries)
    ? readdirSync(libraries, { recursive: true }).map((file) => join('deps', file))
    : []
  return [...readdirSync(directory), ...files]
    .filter((file) => /(?:^|\/)(?:LICEN[CS]E|COPYING)(?:\.\w+)?$/i.test(file))
    .map((file) => join(directory, file))
}
