import { SECRET_MASK } from '@gregor/admin/connect'
import { entryOf } from '@gregor/base'

/** A secret shorter than this is masked only as a whole word, because it could occur by chance inside other words. */
const DISTINCT_CHARACTERS = 8
/** An answer may escape a secret repeatedly, for example in a URL inside JSON inside a web page. */
const ESCAPE_LAYERS = 3

const escapes =
  /%[0-7][\da-f]|%[c-f][\da-f](?:%[89ab][\da-f]){1,3}|\\u[\da-f]{4}|\\x[\da-f]{2}|\\[\W_nrt]|&#x[\da-f]{1,5};|&#\d{1,6};|&(?:amp|lt|gt|quot|apos);/gi
const named: Readonly<Record<string, string>> = {
  '\\n': '\n',
  '\\r': '\r',
  '\\t': '\t',
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&apos;': "'"
}

/** A text with some layers of escapes removed. */
interface View {
  readonly text: string
  /** Maps a position in this text to the position in the original. */
  readonly origin: (at: number) => number
}

const knownForms = new WeakMap<readonly string[], readonly string[]>()

/**
 * Masks the secrets in a message, also where they are escaped for a URL, JSON or HTML, or encoded in Base64 or hex.
 * Mask a text before you shorten it. Only whole secrets are found, because masking a part would let a client guess a
 * secret character by character.
 */
export function maskText(text: string, secrets: readonly string[]): string {
  if (secrets.length === 0) return text
  if (!knownForms.has(secrets)) knownForms.set(secrets, [...new Set(secrets.flatMap(formsOf))])
  const ends = new Map<number, number>()
  for (const view of viewsOf(text)) {
    for (const form of knownForms.get(secrets)!) {
      for (const at of positionsOf(form, view.text)) {
        const start = view.origin(at)
        ends.set(
          start,
          Math.max(
            entryOf(ends, start, () => 0),
            view.origin(at + form.length)
          )
        )
      }
    }
  }
  let [masked, done] = ['', 0]
  for (const [start, end] of [...ends].sort(([a], [b]) => a - b)) {
    if (start >= done) masked += text.slice(done, start) + SECRET_MASK
    done = Math.max(done, end)
  }
  return masked + text.slice(done)
}

function* positionsOf(form: string, text: string): Iterable<number> {
  const isInWord = (at: number): boolean => at > 0 && /^[a-z\d]{2}$/i.test(text.slice(at - 1, at + 1))
  for (let at = text.indexOf(form); at >= 0; at = text.indexOf(form, at + form.length))
    if (form.length >= DISTINCT_CHARACTERS || !(isInWord(at) || isInWord(at + form.length))) yield at
}

function formsOf(secret: string): string[] {
  const plain = [secret, secret.trim(), unescaped({ text: secret, origin: (at) => at }).text]
  return plain
    .filter((form) => form.trim() !== '')
    .flatMap((form) => [form, form.replaceAll(' ', '+'), ...encodingsOf(Buffer.from(form))])
}

function encodingsOf(bytes: Buffer): string[] {
  const hex = bytes.toString('hex')
  // Inside longer data, the Base64 of a secret depends on its position, and its outer characters on its neighbors.
  const inner = [0, 1, 2].map((shift) =>
    Buffer.concat([Buffer.alloc(shift), bytes])
      .toString('base64')
      .slice(Math.ceil((4 * shift) / 3), Math.floor((4 * (shift + bytes.length)) / 3))
  )
  const whole = bytes.toString('base64')
  const base64 = [whole, whole.replace(/=+$/, ''), ...inner]
  const forUrls = base64.map((form) => form.replaceAll('+', '-').replaceAll('/', '_'))
  return [hex, hex.toUpperCase(), ...base64, ...forUrls].filter((form) => form.length >= DISTINCT_CHARACTERS)
}

function* viewsOf(text: string): Iterable<View> {
  let view: View = { text, origin: (at) => at }
  yield view
  for (let layer = 0; layer < ESCAPE_LAYERS && view.text.search(escapes) >= 0; layer++) yield (view = unescaped(view))
}

function unescaped({ text, origin }: View): View {
  const starts: number[] = []
  let done = 0
  const copyUntil = (end: number): void => {
    while (done < end) starts.push(done++)
  }
  const plain = text.replaceAll(escapes, (escape, at: number) => {
    const characters = meaningOf(escape)
    copyUntil(at)
    starts.push(...Array<number>(characters.length).fill(at))
    done += escape.length
    return characters
  })
  copyUntil(text.length + 1)
  return { text: plain, origin: (at) => origin(starts[at]!) }
}

function meaningOf(escape: string): string {
  if (escape.startsWith('%')) return Buffer.from(escape.replaceAll('%', ''), 'hex').toString()
  const [, hex, decimal] = /^(?:\\u|\\x|&#x)([\da-f]+)|^&#(\d+)/i.exec(escape) ?? []
  if (hex !== undefined || decimal !== undefined) return String.fromCodePoint(Number(decimal ?? `0x${hex}`))
  return named[escape.toLowerCase()] ?? escape.slice(1)
}
