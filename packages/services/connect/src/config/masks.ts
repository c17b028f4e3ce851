import { SECRET_MASK } from '@gregor/admin/connect'
import type { ConfigKey, Problem } from '../kit/index.ts'
import { keysOf, pluginOf } from './keys.ts'
import { isOnlyReferences, replaceReferences } from './references.ts'

type Values = Readonly<Record<string, string>>

/** A key without a definition is treated as a secret if its name matches this pattern. */
const secretKey = /password|passphrase|secret|token|credential|jaas/i
const secretParameter = /pass|pwd|secret|token|credential|auth|signature|^sig$|^code$|key$/i
/**
 * Stands in for secret references while a URL is searched for secrets, because a reference may contain URL delimiters.
 */
const PLACEHOLDER = '_'
const secretsInUrls = [
  /[?&;](?<name>[\w.-]+)=(?<secret>[^&]*)/dg,
  // The password may contain an unescaped `@` or `/`. Digits followed by a slash are treated as a port number.
  /\/\/[^/?#@:[]*:(?!\d+\/)(?<secret>[^?#]*)@/dg,
  /\/\/(?<secret>[^/?#@:]+)@/dg
]
/** A secret shorter than this is masked only as a whole word, because it could occur by chance inside other words. */
const DISTINCT_CHARACTERS = 8

/** Returns the masked value to show in responses, and adds the masked parts to `secrets`. */
function maskValue(name: string, value: string, key: ConfigKey | undefined, secrets: string[]): string {
  const hide = (secret: string): string => {
    if (isOnlyReferences(secret)) return secret
    secrets.push(secret)
    return SECRET_MASK
  }
  if (key === undefined ? secretKey.test(name) : key.type === 'PASSWORD') return hide(value)
  if (!/:\/\/|^\s*jdbc:/.test(value)) return value
  return secretsInUrls.reduce((url, pattern) => maskMatches(url, pattern, hide), value)
}

function maskMatches(url: string, pattern: RegExp, hide: (secret: string) => string): string {
  const matches = [...replaceReferences(url, (text) => PLACEHOLDER.repeat(text.length)).matchAll(pattern)]
  return matches.reduceRight((masked, { groups, indices }) => {
    const [start, end] = indices!.groups!['secret']!
    const isSecret = groups!['name'] === undefined || secretParameter.test(groups!['name'])
    return isSecret ? masked.slice(0, start) + hide(url.slice(start, end)) + masked.slice(end) : masked
  }, url)
}

function keysByName(values: Values): Map<string, ConfigKey> {
  const plugin = pluginOf(values['connector.class'])
  return new Map(plugin && keysOf(plugin, new Map(Object.entries(values))).map((key) => [key.name, key]))
}

/** Returns a config as responses show it, and the secrets that it contains. References are shown. */
export function maskConfig(values: Values): { readonly masked: Values; readonly secrets: string[] } {
  const keys = keysByName(values)
  const secrets: string[] = []
  const entries = Object.entries(values).map(([name, value]) => [name, maskValue(name, value, keys.get(name), secrets)])
  return { masked: Object.fromEntries(entries) as Values, secrets }
}

/** Masks the secrets in an error message, including their URL-encoded and JSON-escaped forms. */
export function maskText(text: string, secrets: readonly string[]): string {
  const forms = secrets
    .flatMap((secret) => [secret, secret.trim(), JSON.stringify(secret).slice(1, -1), ...urlForms(secret)])
    .filter((form) => form.trim() !== '')
    .sort((a, b) => b.length - a.length)
    .map((form) => {
      const escaped = form.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)
      return form.length < DISTINCT_CHARACTERS ? String.raw`(?<![^\W_])${escaped}(?![^\W_])` : escaped
    })
  return forms.length === 0 ? text : text.replaceAll(new RegExp(forms.join('|'), 'g'), SECRET_MASK)
}

function urlForms(secret: string): string[] {
  return [encodeURIComponent, decodeURIComponent].flatMap((convert) => {
    try {
      return [convert(secret)]
    } catch {
      return []
    }
  })
}

/**
 * Replaces the masked values that a client sends back with the stored secrets. This is refused if an address has
 * changed, because the connector would send the secrets to a server that the client has chosen.
 */
export function restoreSecrets(values: Values, stored: Values = {}): { config: Values; problems: Problem[] } {
  const shown = new Map(Object.entries(maskConfig(stored).masked))
  const withMask = Object.keys(values).filter((name) => values[name]!.includes(SECRET_MASK))
  const kept = withMask.filter((name) => shown.get(name) === values[name])
  const config = { ...values, ...Object.fromEntries(kept.map((name) => [name, stored[name]!])) }
  const moved = [...keysByName(stored).values(), ...keysByName(values).values()].find(
    (key) => key.isAddress && addressOf(config, key) !== addressOf(stored, key)
  )
  const problems = withMask.flatMap((key): Problem[] => {
    if (!kept.includes(key)) {
      return [
        {
          key,
          message: `${key} contains the mask ${SECRET_MASK}, but is not the stored value. Enter the secret again.`
        }
      ]
    }
    return moved === undefined
      ? []
      : [{ key, message: `${moved.name} has changed, so enter the secret in ${key} again.` }]
  })
  return { config: problems.length === 0 ? config : values, problems }
}

const addressOf = (values: Values, key: ConfigKey): string => (values[key.name] ?? key.default ?? '').trim()
