import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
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
  const options = { headers, auth: setting('basic.auth.user.info'), signal: AbortSignal.timeout(TIMEOUT_MS) }
  // Load these modules lazily, so that they do not slow down CLI commands, which also use this package.
  const request = url.startsWith('https:')
    ? process
        .getBuiltinModule('node:https')
        .get(url, { ...options, ...(own.size > 0 && (await tlsOf(file!, own)).options) })
    : process.getBuiltinModule('node:http').get(url, options)
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    // Later errors can be ignored here, because the response stream also reports them.
    request.on('error', () => {})
    const chunks: Buffer[] = []
    let bytes = 0
    for await (const chunk of response as AsyncIterable<Buffer>) {
      if ((bytes += chunk.length) > BODY_BYTES_MAX) throw new Error('its response is larger than 128 MiB')
      chunks.push(chunk)
    }
    return { status: response.statusCode!, body: Buffer.concat(chunks).toString() }
  } catch (error) {
    throw options.signal.aborted ? new Error(`no response within ${TIMEOUT_MS} ms`) : error
  }
}
