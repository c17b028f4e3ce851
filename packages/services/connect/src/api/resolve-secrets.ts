import { asError } from '@gregor/base'
import { parseProperties } from '@gregor/config'
import { maskConfig } from '../config/masks.ts'
import { type Reference, referencesIn, replaceReferences } from '../config/references.ts'
import type { Problem } from '../kit/index.ts'

const VARIABLE_PREFIX = 'GREGOR_SECRET_'
/** These keys cannot contain references, because they are used and shown without resolving any secrets. */
const literalKeys = new Set(['name', 'connector.class'])

export interface SecretSources {
  readonly variable: (name: string) => string | undefined
  /** Rejects unless the file is inside `connect.secrets.dir`. */
  readonly file: (path: string) => Promise<string>
}

export interface ResolvedConfig {
  readonly config: Readonly<Record<string, string>>
  /** The values that the references resolved to, plus any secrets that were given in plain text. */
  readonly secrets: readonly string[]
  readonly problems: readonly Problem[]
}

/**
 * Replaces the references in a config. A reference that cannot be resolved is left as it is, and is reported in
 * `problems`.
 */
export async function resolveSecrets(
  values: ResolvedConfig['config'],
  sources: SecretSources
): Promise<ResolvedConfig> {
  const resolved = new Map<string, string>()
  const problems: Problem[] = []
  for (const [key, value] of Object.entries(values)) {
    for (const [text, reference] of referencesIn(value)) {
      try {
        if (literalKeys.has(key)) throw new Error(`${key} cannot be a secret`)
        resolved.set(text, await secretOf(reference, sources))
      } catch (error) {
        problems.push({ key, message: `Cannot resolve ${text}: ${asError(error).message}.` })
      }
    }
  }
  const config = Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, replaceReferences(value, (text) => resolved.get(text) ?? text)])
  )
  return { config, secrets: [...resolved.values(), ...maskConfig(config).secrets], problems }
}

async function secretOf({ provider, path, key }: Reference, sources: SecretSources): Promise<string> {
  if (provider === 'env' && path === undefined) {
    if (!key.startsWith(VARIABLE_PREFIX)) throw new Error(`the variable's name must begin with ${VARIABLE_PREFIX}`)
    const value = sources.variable(key)
    if (value === undefined) throw new Error("the variable is not set in the broker's environment")
    return value
  }
  if (provider !== 'file' || path === undefined) throw new Error('write ${file:PATH:KEY} or ${env:NAME}')
  const property = parseProperties(await sources.file(path)).findLast((one) => one.key === key)
  if (property === undefined) throw new Error(`the file has no line ${key}=…`)
  return property.value
}
