import { compilePattern } from '@gregor/base'
import { type Property, parseProperties } from '@gregor/config'

export interface VariableSources {
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Throws the operating system's error if the file cannot be read. */
  readonly readFile: (path: string) => string
}

export interface VariableProblem {
  readonly property: Property
  readonly message: string
}

type Provider = (path: string, key: string) => string

/** `${provider:path:key}`, where the path is optional. */
const variable = /\$\{([^}:]*):(?:([^}]*?):)?([^}]*)\}/g
const prefix = 'config.providers'

/**
 * Resolves variables in config values, using the providers in `config.providers` (KIP-297). Also removes the providers'
 * own keys. A variable is left as it is if its provider is not configured.
 */
export function resolveVariables(
  properties: readonly Property[],
  sources: VariableSources
): { readonly properties: readonly Property[]; readonly problems: readonly VariableProblem[] } {
  const problems: VariableProblem[] = []
  const providers = providersOf(properties, { sources, problems })
  const resolved = properties
    .filter(({ key }) => key !== prefix && !key.startsWith(`${prefix}.`))
    .map((property) => {
      const value = property.value.replaceAll(variable, (text, name: string, path: string | undefined, key: string) => {
        const provider = providers.get(name)
        if (provider === undefined) return text
        try {
          return provider(path ?? '', key)
        } catch (error) {
          problems.push({ property, message: `${text} cannot be resolved: ${(error as Error).message}` })
          return text
        }
      })
      return { ...property, value }
    })
  return { properties: resolved, problems }
}

function providersOf(
  properties: readonly Property[],
  { sources, problems }: { readonly sources: VariableSources; readonly problems: VariableProblem[] }
): ReadonlyMap<string, Provider> {
  const byKey = new Map(properties.map((property) => [property.key, property]))
  const providers = new Map<string, Provider>()
  const named = byKey.get(prefix)
  for (const name of (named?.value ?? '').split(',').map((part) => part.trim())) {
    if (named === undefined || name === '') continue
    const param = (key: string): string | undefined => byKey.get(`${prefix}.${name}.param.${key}`)?.value
    const className = byKey.get(`${prefix}.${name}.class`)
    const make = makers[className?.value.trim().split('.').at(-1) ?? '']
    if (make === undefined) {
      const known = Object.keys(makers).join(', ')
      const message = `provider ${name} needs ${prefix}.${name}.class; the supported classes are ${known} in org.apache.kafka.common.config.provider`
      problems.push({ property: className ?? named, message })
      providers.set(name, () => required(undefined, message))
    } else providers.set(name, make(sources, param))
  }
  return providers
}

type Maker = (sources: VariableSources, param: (key: string) => string | undefined) => Provider

/** Kafka's built-in providers, by class name. */
const makers: Readonly<Record<string, Maker>> = {
  EnvVarConfigProvider: ({ environment }, param) => {
    const allowed = param('allowlist.pattern')
    const matches = allowed === undefined ? () => true : compilePattern(allowed)
    return (_, key) => {
      if (typeof matches === 'string')
        throw new Error(`allowlist.pattern is not a valid regular expression: ${matches}`)
      if (!matches(key)) throw new Error(`allowlist.pattern does not allow the variable ${key}`)
      return required(environment[key], `the environment variable ${key} is not set`)
    }
  },
  FileConfigProvider: ({ readFile }, param) => {
    const check = allowedPaths(param('allowed.paths'))
    return (path, key) => {
      check(path)
      const found = parseProperties(readFile(path)).findLast((property) => property.key === key)
      return required(found?.value, `${path} has no key ${key}`)
    }
  },
  DirectoryConfigProvider: ({ readFile }, param) => {
    const check = allowedPaths(param('allowed.paths'))
    return (path, key) => {
      check(path)
      if (key.includes('/')) throw new Error(`${key} is not the name of a file in ${path}`)
      return readFile(`${path}/${key}`)
    }
  }
}

function required(value: string | undefined, problem: string): string {
  if (value === undefined) throw new Error(problem)
  return value
}

/** Returns a check that throws for any path outside the allowed directories. */
function allowedPaths(list: string | undefined): (path: string) => void {
  const directories = list?.split(',').map((directory) => directory.trim().replace(/\/$/, ''))
  return (path) => {
    const below = directories?.some((directory) => path === directory || path.startsWith(`${directory}/`)) ?? true
    if (!below || path.split('/').includes('..')) throw new Error(`allowed.paths does not allow ${path}`)
  }
}
