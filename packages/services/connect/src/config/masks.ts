import { SECRET_MASK } from '@gregor/admin/connect'
import type { ConfigKey, Problem } from '../kit/index.ts'
import { keysOf, pluginOf } from './keys.ts'
import { isOnlyReferences } from './references.ts'
import { type Hide, isUrl, maskLogin, maskTarget, targetOf } from './url-secrets.ts'

type Values = Readonly<Record<string, string>>

/** A key without a definition is treated as a secret if its name matches this pattern. */
const secretKey = /password|passphrase|secret|token|credential|jaas|authorization/i

function maskValue(name: string, value: string, key: ConfigKey | undefined, hide: Hide): string {
  if (key === undefined ? secretKey.test(name) : key.type === 'PASSWORD') return hide(value, true)
  if (!isUrl(value)) return value
  const url = maskLogin(value, hide)
  if (key !== undefined && key.isAddress !== true) return url
  const masked = maskTarget(url, hide)
  // A path of short segments is still a secret as a whole.
  if (masked !== url) hide(targetOf(value), true)
  return masked
}

function keysByName(values: Values): Map<string, ConfigKey> {
  const plugin = pluginOf(values['connector.class'])
  return new Map(plugin && keysOf(plugin, new Map(Object.entries(values))).map((key) => [key.name, key]))
}

/** Returns a config as responses show it, and the secrets to mask in messages. References are shown. */
export function maskConfig(values: Values): { readonly masked: Values; readonly secrets: string[] } {
  const keys = keysByName(values)
  const [certain, possible] = [new Set<string>(), new Set<string>()]
  const hide: Hide = (secret, isCertain) => {
    if (isOnlyReferences(secret) || secret === SECRET_MASK) return secret
    if (isCertain) certain.add(secret).add(secret.replace(/^\s*Bearer +/i, ''))
    for (const part of isCertain ? partsOf(secret) : [secret]) possible.add(part)
    return SECRET_MASK
  }
  const entries = Object.entries(values).map(([name, value]) => [name, maskValue(name, value, keys.get(name), hide)])
  const masked = Object.fromEntries(entries) as Values
  // A path often repeats the name of the topic, which messages must be able to show.
  const names = new Set(['name', 'topics'].flatMap((key) => values[key]?.split(/[\s,]+/) ?? []))
  return { masked, secrets: [...certain, ...[...possible].filter((part) => mayBeToken(part) && !names.has(part))] }
}

/** A server may repeat a token without its prefix, such as `whsec_`, or a login that it has decoded. */
function partsOf(secret: string): string[] {
  const login = Buffer.from(/^\s*Basic +(\S+)/i.exec(secret)?.[1] ?? '', 'base64').toString()
  const words = secret.split(/[\s,]+/).flatMap((word) => [word, word.replace(/^whsec_|^\w+="?(?=[^=])|"$/g, '')])
  return [...words, login, login.slice(login.indexOf(':') + 1)]
}

/** Masking short words and numbers would make messages unreadable. */
const mayBeToken = (part: string): boolean =>
  part.length >= 8 || (part.length >= 4 && !/^(?:[A-Z]?[a-z]+|\d+)$/.test(part))

/** A password may contain a few asterisks, but more of them are probably left from a mask that was edited. */
const hasPartOfMask = (value: string): boolean => /^\s*\*+\s*$|\*{3}/.test(value) || value.split('*').length > 4

/**
 * Replaces the masked values that a client sends back with the stored secrets. This is refused if an address has
 * changed, because the connector would send the secrets to a server that the client has chosen.
 */
export function restoreSecrets(values: Values, stored: Values = {}): { config: Values; problems: Problem[] } {
  const shown = new Map(Object.entries(maskConfig(stored).masked))
  const isEdited = (name: string): boolean =>
    shown.get(name)?.includes(SECRET_MASK) === true && values[name] !== stored[name] && hasPartOfMask(values[name]!)
  const withMask = Object.keys(values).filter((name) => values[name]!.includes(SECRET_MASK) || isEdited(name))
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
          message: `${key} contains the mask ${SECRET_MASK} or a part of it, but is not the stored value. Enter the whole value again. If the secret itself has so many asterisks, use a secret reference.`
        }
      ]
    }
    return moved === undefined
      ? []
      : [{ key, message: `${moved.name} has changed, so enter the secret in ${key} again.` }]
  })
  return { config: problems.length === 0 ? config : values, problems }
}

/**
 * Replaces the masked values that a link has got with the secrets that this cluster has. `withheld` has the masked values
 * for which a user has set secrets here. As in `restoreSecrets`, no secret is kept if an address has changed.
 */
export function withOwnSecrets(values: Values, stored: Values, withheld: Values = {}): Values {
  const shown = { ...maskConfig(stored).masked, ...withheld }
  const addresses = [...keysByName(stored).values(), ...keysByName(values).values()].filter((key) => key.isAddress)
  const masked = maskConfig(values).masked
  if (addresses.some((key) => addressOf(masked, key) !== addressOf(shown, key))) return values
  const isKept = (name: string): boolean => values[name]!.includes(SECRET_MASK) && shown[name] === values[name]
  return Object.fromEntries(
    Object.keys(values).map((name) => [name, (isKept(name) ? stored[name] : undefined) ?? values[name]!])
  )
}

const addressOf = (values: Values, key: ConfigKey): string => (values[key.name] ?? key.default ?? '').trim()
