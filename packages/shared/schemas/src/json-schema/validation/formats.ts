import { fullFormats } from 'ajv-formats/dist/formats.js'
import { isPattern } from '../patterns/pattern.ts'

interface Format {
  /** The first draft that defines the format. */
  readonly since: number
  readonly example: string
  readonly test: (text: string) => boolean
}

type Test = RegExp | ((text: string) => boolean)

function conforms(name: keyof typeof fullFormats, text: string): boolean {
  const format = fullFormats[name] as Test | { validate: Test }
  const test = 'validate' in format ? format.validate : format
  return 'test' in test ? test.test(text) : test(text)
}

/** RFC 3339 requires the colon and the minutes in an offset, but ajv-formats does not. */
const hasOffset = (text: string): boolean => /(?:z|[+-]\d\d:\d\d)$/i.test(text.slice(-6))

/** Confluent's validator accepts international addresses, so non-ASCII characters are treated as letters. */
const ascii = (text: string): string => text.replaceAll(/[^\0-\x7f\s\p{Cc}]/gu, 'a')

/** Java also accepts brackets in a query or fragment, as in `?ids[]=1`. */
const isUri = (name: 'uri' | 'uri-reference', text: string): boolean =>
  !text.includes('"') &&
  conforms(
    name,
    ascii(text).replace(/[?#].*/, (query) => query.replaceAll(/[[\]]/g, 'a'))
  )

/** RFC 5321 allows a quoted local part and an IP address as the domain, but ajv-formats does not. */
function isEmail(text: string): boolean {
  const [literal, version6, address = ''] = /@\[(IPv6:)?([\da-f:.]+)\]$/i.exec(text) ?? []
  if (literal !== undefined && !conforms(version6 === undefined ? 'ipv4' : 'ipv6', address)) return false
  const named = literal === undefined ? text : `${text.slice(0, -literal.length)}@example.org`
  return conforms('email', ascii(named).replace(/^"(?:[^"\\]|\\.)*"@/, 'a@'))
}

const formats = new Map<string, Format>(
  Object.entries<Format>({
    'date-time': {
      since: 4,
      example: '2026-02-03T04:05:06Z',
      test: (text) => conforms('date-time', text) && /t/i.test(text) && hasOffset(text)
    },
    date: { since: 7, example: '2026-02-03', test: (text) => conforms('date', text) },
    time: { since: 7, example: '04:05:06+01:00', test: (text) => conforms('time', text) && hasOffset(text) },
    email: { since: 4, example: 'ada@example.org', test: isEmail },
    hostname: {
      since: 4,
      example: 'example.org',
      test: (text) => !text.endsWith('.') && conforms('hostname', ascii(text))
    },
    ipv4: { since: 4, example: '192.0.2.1', test: (text) => conforms('ipv4', text) },
    ipv6: { since: 4, example: '2001:db8::1', test: (text) => conforms('ipv6', text.replace(/%\w+$/, '')) },
    uri: { since: 4, example: 'https://example.org/a%20b', test: (text) => isUri('uri', text) },
    'uri-reference': { since: 6, example: '../a%20b', test: (text) => isUri('uri-reference', text) },
    // RFC 6570 allows dots in variable names and apostrophes in literals, but ajv-formats does not.
    'uri-template': {
      since: 6,
      example: '/orders/{id}',
      test: (text) => conforms('uri-template', text.replaceAll(/\b\.\b|'/g, '_'))
    },
    'json-pointer': { since: 6, example: '/items/0', test: (text) => conforms('json-pointer', text) },
    'relative-json-pointer': { since: 7, example: '1/id', test: (text) => conforms('relative-json-pointer', text) },
    regex: { since: 7, example: '^[a-z]+$', test: isPattern }
  })
)

/**
 * Returns the format if values must match it. As in Confluent's validator, unknown formats are ignored, and `format` is
 * only an annotation since draft 2019-09.
 */
export function checkedFormat(name: string, draft: number): Format | undefined {
  const format = formats.get(name)
  if (format === undefined || draft < format.since || draft > 7) return undefined
  // In draft 4, Confluent's validator accepts a relative URI.
  return name === 'uri' && draft === 4 ? formats.get('uri-reference') : format
}
