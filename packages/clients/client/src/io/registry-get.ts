import { httpRequest } from '@gregor/base/http'
import { readClientSettings, tlsOf } from './client-file.ts'

const TIMEOUT_MS = 10_000
const BODY_BYTES_MAX = 128 * 1024 * 1024
const PREFIX = 'schema.registry.'

/**
 * Sends a GET request to a schema registry, with the credentials that Confluent's clients would take from the client
 * file. Redirects are not followed, because the credentials must not reach another host.
 */
export async function getFromRegistry(
  url: string,
  file: string | undefined
): Promise<{ status: number; body: string }> {
  const all = file === undefined ? new Map<string, string>() : await readClientSettings(file, 'the client file')
  const own = new Map(
    [...all].flatMap(([key, value]) => (key.startsWith(PREFIX) ? [[key.slice(PREFIX.length), value] as const] : []))
  )
  const setting = (key: string): string | undefined => own.get(key) ?? all.get(key)
  const token = setting('bearer.auth.token')
  const headers = {
    accept: 'application/vnd.schemaregistry.v1+json, application/json',
    // Without this header, a registry omits the GUIDs.
    'confluent-accept-unknown-properties': 'true',
    ...(token !== undefined && { authorization: `Bearer ${token}` })
  }
  const reply = await httpRequest({
    url: new URL(url),
    headers,
    auth: setting('basic.auth.user.info'),
    tls: async () => (own.size > 0 ? (await tlsOf(file!, own)).options : {}),
    timeoutMs: TIMEOUT_MS
  })
  return { status: reply.status, body: await reply.text(BODY_BYTES_MAX) }
}
