import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

export const repository = fileURLToPath(new URL('../..', import.meta.url))

/** A hand-written source file of a package. */
export interface SourceFile {
  /** The path, relative to the repository root. */
  readonly path: string
  readonly package: string
  readonly text: string
}

const generated = [/^packages\/shared\/protocol\/src\/messages\//, /^packages\/broker\/rpc\/src\/generated\//]

/** The directory of every package, relative to the repository: `packages/GROUP/NAME`. */
export const packageDirectories = readdirSync(join(repository, 'packages')).flatMap((group) =>
  readdirSync(join(repository, 'packages', group)).map((name) => join('packages', group, name))
)

/** Every hand-written TypeScript file in the `src` directory of a package. */
export function sourceFiles(): SourceFile[] {
  return packageDirectories.flatMap((directory) =>
    readdirSync(join(repository, directory, 'src'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && /\.tsx?$/.test(entry.name))
      .map((entry) => relative(repository, join(entry.parentPath, entry.name)))
      .filter((path) => !generated.some((pattern) => pattern.test(path)))
      .map((path) => ({ path, package: basename(directory), text: readFileSync(join(repository, path), 'utf8') }))
  )
}

/** Returns every TypeScript test file, in packages and in test/, with its path relative to the repository root. */
export function testFiles(): { readonly path: string; readonly text: string }[] {
  const packages = packageDirectories.map((directory) => join(directory, 'test'))
  return ['test', ...packages]
    .filter((folder) => existsSync(join(repository, folder)))
    .flatMap((folder) =>
      readdirSync(join(repository, folder), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.ts'))
        .map((name) => join(folder, name))
    )
    .map((path) => ({ path, text: readFileSync(join(repository, path), 'utf8') }))
}
