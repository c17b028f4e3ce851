import { isUtf8 } from 'node:buffer'
import type { X509Certificate } from 'node:crypto'
import { type DerValue, derValues, oidText } from './der.ts'

/** Attribute types that have a short name in RFC 2253. All other types are written as OIDs. */
const shortNames: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC']
])

/** A certificate body may start with an optional version. The subject is the fifth value after the version. */
const VERSION_TAG = 0xa0
const SUBJECT_INDEX = 4

/**
 * Formats a certificate's subject as Java does (RFC 2253), for example `CN=alice,OU=shop,O=Example`. Kafka's mapping
 * rules, ACLs and `super.users` all use this format.
 */
export function subjectName({ raw }: X509Certificate): string {
  const [certificate] = derValues(raw)
  const [body] = derValues(certificate!.content)
  const values = derValues(body!.content)
  const subject = values[SUBJECT_INDEX + (values[0]!.tag === VERSION_TAG ? 1 : 0)]!
  return derValues(subject.content).toReversed().map(partText).join(',')
}

/** Formats one relative distinguished name, which may have several attributes, as in `CN=alice+UID=7`. */
function partText({ content }: DerValue): string {
  return derValues(content)
    .map((attribute) => {
      const [type, value] = derValues(attribute.content)
      const oid = oidText(type!.content)
      const name = shortNames.get(oid)
      const text = name === undefined ? undefined : textOf(value!)
      return `${name ?? oid}=${text === undefined ? `#${value!.whole.toString('hex')}` : escaped(text)}`
    })
    .join('+')
}

const BMP_STRING_TAG = 0x1e
/** UTF8String, PrintableString, T61String, IA5String and GeneralString. */
const byteStringTags: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b])

/** Returns undefined for the types that Java writes in hexadecimal. */
function textOf({ tag, content }: DerValue): string | undefined {
  if (tag === BMP_STRING_TAG && content.length % 2 === 0) return Buffer.from(content).swap16().toString('utf16le')
  if (!byteStringTags.has(tag)) return undefined
  // Old certificate authorities use Latin-1. If such names were decoded as UTF-8, Müller and Möller would be the same
  // user.
  return content.toString(isUtf8(content) ? 'utf8' : 'latin1')
}

const escaped = (text: string): string =>
  text
    .replaceAll(/[,=+<>#;"\\]/g, String.raw`\$&`)
    .replaceAll('\0', String.raw`\00`)
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/[ \r]/g, String.raw`\$&`))
