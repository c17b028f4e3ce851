import { replaceReferences } from './references.ts'

/** Returns what to show instead of a part of a URL. `isCertain` is false if the part only might be a secret. */
export type Hide = (part: string, isCertain: boolean) => string

const secretParameter = /pass|pwd|secret|token|credential|auth|signature|^sig$|^code$|key$/i
const logins = [
  /[?&;](?<name>[\w.-]+)=(?<secret>[^&]*)/dg,
  // The password may contain an unescaped `@` or `/`. Digits followed by a slash are treated as a port number.
  /\/\/[^/?#@:[]*:(?!\d+\/)(?<secret>[^?#]*)@/dg,
  /\/\/(?<secret>[^/?#@:]+)@/dg
]
/** What precedes the path of a web address. A reference may stand for the scheme and the host. */
const origin = /^\s*(?:https?:[/\\]*[^/\\?#]*|\0+[^/\\?#]*)/i
/** A segment of the path, the value of a parameter, a parameter without a value, or the fragment. */
const targetParts = /[?&][\w.-]+=(?<value>[^&#]*)|[?&#](?<bare>[^&#]+)|[/\\](?<segment>[^/\\?#]+)/dg
const ordinarySegment = /^(?:api|events?|services|(?:web)?hooks?|v\d)$/

/** A reference may contain URL delimiters, so it is blanked while the URL is searched. */
const blanked = (url: string): string => replaceReferences(url, (text) => '\0'.repeat(text.length))

export const isUrl = (value: string): boolean => /:\/\/|^\s*jdbc:|^\s*\0+[^/?]*[/?]/.test(blanked(value))

/** Masks the login, and the parameters that are named like secrets. */
export function maskLogin(url: string, hide: Hide): string {
  return logins.reduce(
    (text, pattern) =>
      [...blanked(text).matchAll(pattern)].reduceRight((masked, { groups, indices }) => {
        const isSecret = groups!['name'] === undefined || secretParameter.test(groups!['name'])
        return isSecret ? replaced(masked, indices!.groups!['secret']!, (part) => hide(part, true)) : masked
      }, text),
    url
  )
}

/** Returns the path and the query of a web address, or an empty string for any other URL. */
export const targetOf = (url: string): string =>
  url.slice(origin.exec(blanked(url))?.[0].length ?? url.length).trimEnd()

/** Masks the path and all parameters of a web address, because many receivers treat the address itself as the key. */
export function maskTarget(url: string, hide: Hide): string {
  const target = targetOf(url)
  const masked = [...blanked(target).matchAll(targetParts)].reduceRight((text, { groups, indices }) => {
    if (ordinarySegment.test(groups!['segment'] ?? '')) return text
    const { value, bare, segment } = indices!.groups!
    return replaced(text, (value ?? bare ?? segment)!, (part) => hide(part, false))
  }, target)
  return target === '' ? url : url.trimEnd().slice(0, -target.length) + masked
}

const replaced = (text: string, [start, end]: readonly [number, number], change: (part: string) => string): string =>
  text.slice(0, start) + change(text.slice(start, end)) + text.slice(end)
