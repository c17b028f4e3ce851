import { createRequire } from 'node:module'
import type * as Api from '@duckdb/node-api'
import type * as Bindings from '@duckdb/node-bindings'
import { SqlError } from '../sql-error.ts'

export const ENGINE_VERSION = '2.0.0-r.1'
const ENGINE = '@duckdb/node-api'

export interface EngineModule {
  readonly api: typeof Api
  readonly bindings: typeof Bindings
}

let loaded: EngineModule | undefined

/** DuckDB is an optional add-on, so it is resolved at run time and never bundled. */
export function engineModule(): EngineModule {
  if (loaded !== undefined) return loaded
  requireEngine()
  const load = createRequire(createRequire(import.meta.url).resolve(ENGINE))
  return (loaded = {
    api: load('./index.js') as typeof Api,
    bindings: load('@duckdb/node-bindings') as typeof Bindings
  })
}

/** Throws an error with the install command unless the right version of DuckDB is installed. Does not load DuckDB. */
export function requireEngine(): void {
  const version = installedVersion()
  if (version === ENGINE_VERSION) return
  const problem = version === undefined ? 'which is not installed' : `but version ${version} is installed`
  throw new SqlError(
    'unsupported',
    `SQL needs DuckDB ${ENGINE_VERSION}, ${problem}. Run this on each broker's host: npm install ${ENGINE}@${ENGINE_VERSION}`
  )
}

function installedVersion(): string | undefined {
  try {
    return (createRequire(import.meta.url)(`${ENGINE}/package.json`) as { version: string }).version
  } catch {
    return undefined
  }
}
