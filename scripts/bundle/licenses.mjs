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
      // Identical texts are placed next to each other, where they compress well.
      const body = (text) => text.slice(text.indexOf('\n'))
      const texts = [...directories]
        .map(licenseOf)
        .sort()
        .sort((a, b) => body(a).localeCompare(body(b), 'en'))
      const source = `This package contains code of the packages below, under their licenses.\n\n${texts.join('\n')}`
      this.emitFile({ type: 'asset', fileName, source })
    }
  }
}

function licenseOf(directory) {
  const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'))
  const texts = licenseFiles(directory).map((file) => `\n${readFileSync(file, 'utf8').trim()}\n`)
  return `=== ${name} ${version}: ${license}\n${texts.join('')}`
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
