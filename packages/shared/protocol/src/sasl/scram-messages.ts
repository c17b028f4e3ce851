import type { ScramCredential } from './scram-keys.ts'

/*
 * The messages of SCRAM (RFC 5802, 7). As in Kafka, names and passwords are plain UTF-8, without SASLprep, and there is
 * no channel binding.
 */

export interface ClientFirst {
  readonly user: string
  /** The identity that the client wants to act as, or '' for none. */
  readonly authorizationId: string
  readonly nonce: string
  /** Comma-separated `name=value` pairs, or '' for none. */
  readonly extensions: string
  /** The part of the message that precedes the user name. The final message must repeat it. */
  readonly header: string
  /** The rest of the message. The client and the server both sign this text. */
  readonly bare: string
}

/** The server's response to the client's first message. */
export interface ServerFirst extends Pick<ScramCredential, 'salt' | 'iterations'> {
  /** The client's nonce followed by the server's. */
  readonly nonce: string
}

export interface ClientFinal {
  /** The header of the client's first message. */
  readonly header: string
  readonly nonce: string
  readonly proof: Buffer
  /** The message without the proof. Both the client and the server sign this text. */
  readonly withoutProof: string
}

const clientFirst = /^([ny],(?:a=([^,]+))?,)(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)((?:,[A-Za-z]+=[^,]*)*))$/
const clientFinal = /^(c=([A-Za-z0-9+/=]+),r=([\x21-\x2b\x2d-\x7e]+)(?:,[A-Za-z]+=[^,]*)*),p=([A-Za-z0-9+/=]+)$/
const serverFirst = /^r=([\x21-\x2b\x2d-\x7e]+),s=([A-Za-z0-9+/=]+),i=([1-9]\d{0,9})(?:,|$)/

/** Returns undefined if the message is malformed. */
export function parseClientFirst(text: string): ClientFirst | undefined {
  const match = clientFirst.exec(text)
  if (match === null) return undefined
  const [, header = '', authorizationId = '', bare = '', name = '', nonce = '', extensions = ''] = match
  const user = unescapeSaslName(name)
  const actsAs = unescapeSaslName(authorizationId)
  if (user === undefined || actsAs === undefined) return undefined
  return { user, authorizationId: actsAs, nonce, extensions: extensions.slice(1), header, bare }
}

/** Returns undefined if the message is malformed. */
export function parseClientFinal(text: string): ClientFinal | undefined {
  const match = clientFinal.exec(text)
  if (match === null) return undefined
  const [, withoutProof = '', header = '', nonce = '', proof = ''] = match
  return { header: Buffer.from(header, 'base64').toString(), nonce, proof: Buffer.from(proof, 'base64'), withoutProof }
}

/** Returns undefined if the message is malformed. */
export function parseServerFirst(text: string): ServerFirst | undefined {
  const match = serverFirst.exec(text)
  if (match === null) return undefined
  const [, nonce = '', salt = '', iterations = ''] = match
  return { nonce, salt: Buffer.from(salt, 'base64'), iterations: Number(iterations) }
}

export function formatServerFirst({ nonce, salt, iterations }: ServerFirst): string {
  return `r=${nonce},s=${salt.toString('base64')},i=${iterations}`
}

/** Formats the first message of a client, without an authorization id. */
export function formatClientFirst(user: string, nonce: string): Pick<ClientFirst, 'header' | 'bare'> {
  return { header: 'n,,', bare: `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}` }
}

export function formatClientFinal({ header, nonce }: Pick<ClientFinal, 'header' | 'nonce'>): string {
  return `c=${Buffer.from(header).toString('base64')},r=${nonce}`
}

/** Unescapes a user name in a SASL message. Returns undefined if an equals sign does not start a valid escape. */
export function unescapeSaslName(name: string): string | undefined {
  if (/=(?!2C|3D)/i.test(name)) return undefined
  return name.replaceAll(/=2C/gi, ',').replaceAll(/=3D/gi, '=')
}
