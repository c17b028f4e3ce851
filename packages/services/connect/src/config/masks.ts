import { SECRET_MASK } from '@gregor/admin/connect'
import type { ConfigKey, Problem } from '../kit/index.ts'
import { keysOf, pluginOf } from './keys.ts'
import { isOnlyReferences } from './references.ts'

type Values = Readonly<Record<string, string>>

/** Applies to keys without a definition, and to the parameters of URLs. */
const secretName = /pass|pwd|secret|token|credential|jaas|auth|sig|code|key$/i
/** The password may contain an unescaped `@`, so it ends at the last one. */
const userInfo = /(\/\/[^/?#@:]*:)([^/?#]*|[^?#]*)(?=@)|(\/\/)([^/?#@:]+)(?=@)/g
const parameter = /([?&;]([\w.-]+)=)([^&;]*)/g
/** A shorter secret is masked only as a whole word, because it could be part of any text. */
const DISTINCT_CHARACTERS = 8

/** Returns a value as responses show it, and adds the parts that it hides to `secrets`. */
function maskValue(name: string, value: string, key: ConfigKey | undefined, secrets: string[]): string {
  const hide = (secret: string): string => {
    if (isOnlyReferences(secret)) return secret
    secrets.push(secret)
    return SECRET_MASK
  }
  if (key === undefined ? secretName.test(name) : key.type === 'PASSWORD') return hide(value)
  if (!value.includes('://')) return value
  return value
    .replaceAll(parameter, (all, start: string, of: string, text: string) =>
      secretName.test(of) ? start + hide(text) : all
    )
    .replaceAll(
      userInfo,
      (_, ...groups: (string | undefined)[]) => (groups[0] ?? groups[2]!) + hide(groups[1] ?? groups[3]!)
    )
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

/** Masks the secrets in an error message, also where they are escaped for a URL or for JSON. */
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
 * Puts the stored secrets back where a client has returned their masks. This is refused if an address has changed,
 * because the connector would send the secrets to a server that the client has chosen.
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
