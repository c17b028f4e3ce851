import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as Api from '@duckdb/node-api'
import type * as Bindings from '@duckdb/node-bindings'
import { SqlError } from '../sql-error.ts'

/** Syntax trees and plans change between versions, so no other version is accepted. */
export const ENGINE_VERSION = '2.0.0-r.1'
const ENGINE = '@duckdb/node-api'

export interface EngineModule {
  readonly api: typeof Api
  readonly bindings: typeof Bindings
}

let loaded: EngineModule | undefined
let isInstalled = false

/** DuckDB is an optional add-on, so it is resolved at run time and never bundled. */
export function engineModule(): EngineModule {
  if (loaded !== undefined) return loaded
  requireEngine({ showsPath: false })
  const load = createRequire(import.meta.url)
  const bindings = createRequire(load.resolve(ENGINE))('@duckdb/node-bindings') as typeof Bindings
  return (loaded = { api: load(ENGINE) as typeof Api, bindings })
}

/** Throws an error with the install command unless the right version of DuckDB is installed. Does not load DuckDB. */
export function requireEngine({ showsPath }: { readonly showsPath: boolean }): void {
  if (isInstalled) return
  const version = installedVersion()
  if ((isInstalled = version === ENGINE_VERSION)) return
  const problem = version === undefined ? 'which is not installed' : `but version ${version} is installed`
  throw new SqlError(
    'unsupported',
    `SQL needs DuckDB ${ENGINE_VERSION}, ${problem}. Run this command on the broker's host (no restart is needed): ${installCommand(showsPath)}`
  )
}

/** Reads package.json directly, because `require` would keep returning its cached result after an installation. */
function installedVersion(): string | undefined {
  const directories = createRequire(import.meta.url).resolve.paths(ENGINE) ?? []
  const file = directories.map((directory) => join(directory, ENGINE, 'package.json')).find((path) => existsSync(path))
  return file && (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version
}

/** The command installs DuckDB next to Gregor, where Node finds it. */
function installCommand(showsPath: boolean): string {
  const root = /^(.*?)[\\/]node_modules[\\/]/.exec(fileURLToPath(import.meta.url))?.[1]
  if (root === undefined) return 'npm ci'
  const isGlobal = !existsSync(join(root, 'package.json'))
  const prefix = isGlobal && basename(root) === 'lib' ? dirname(root) : root
  const place = showsPath ? ` --prefix ${/^[\w/.@-]+$/.test(prefix) ? prefix : `"${prefix}"`}` : ''
  return `npm install ${isGlobal ? '--global' : '--save-exact'}${place} ${ENGINE}@${ENGINE_VERSION}`
}
