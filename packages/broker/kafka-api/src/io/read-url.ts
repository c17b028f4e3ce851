import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { defaultBrokerConfig } from '@gregor/config'
import { loadCertificates, tlsParameters } from '@gregor/tls'
import type { ReadUrl } from '../authentication/sasl-mechanism.ts'

// The HTTP and HTTPS modules are loaded lazily. import() cannot be used, because it fails when the bundle is loaded
// from the compile cache.

/** The timeout for reading a URL. It is shorter than the request timeout of Kafka clients. */
const TIMEOUT_MS = 5000
const REDIRECTS_MAX = 5
const redirectStatuses: ReadonlySet<number | undefined> = new Set([301, 302, 303, 307, 308])
/** Web application firewalls reject requests without a User-Agent. */
const headers = { 'user-agent': 'gregor', accept: 'application/json, */*' }

export const readUrl: ReadUrl = async (url, { signal, tls }) => {
  if (url.protocol === 'file:') return readFile(url, { encoding: 'utf8', signal })
  const timeout = AbortSignal.timeout(TIMEOUT_MS)
  const options = { agent: false, headers, signal: AbortSignal.any([signal, timeout]) }
  try {
    let target = url
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      const request =
        target.protocol === 'https:'
          ? process.getBuiltinModule('node:https').get(target, { ...options, ...(await trusting(tls)) })
          : process.getBuiltinModule('node:http').get(target, options)
      const [response] = (await once(request, 'response')) as [IncomingMessage]
      if (response.statusCode === 200) return await text(response)
      response.destroy()
      target = redirectTarget(target, response)
    }
    throw new Error(`${url.host} redirects more than ${REDIRECTS_MAX} times`)
  } catch (cause) {
    const { message, code } = cause as NodeJS.ErrnoException
    // If the connection attempt fails on every address of a host, the error has a code but no message.
    const reason = message === '' ? code : message
    throw new Error(timeout.aborted ? `${url.host} did not respond within ${TIMEOUT_MS / 1000} s` : reason, { cause })
  }
}

/** Follows redirects as Kafka's client does, but never downgrades from HTTPS. Throws for any other response. */
function redirectTarget(from: URL, { statusCode, statusMessage, headers: { location } }: IncomingMessage): URL {
  if (location === undefined || !redirectStatuses.has(statusCode)) {
    throw new Error(`${from.host} responded with ${statusCode} ${statusMessage}`)
  }
  const to = new URL(location, from)
  if (to.protocol === from.protocol || to.protocol === 'https:') return to
  throw new Error(`${from.host} redirects from ${from.protocol} to ${to.protocol}, which is not allowed`)
}

/** The trust store is read on every call, because certificates may be rotated. */
async function trusting(tls: Parameters<ReadUrl>[1]['tls']) {
  const certificates = await loadCertificates({ ...defaultBrokerConfig, ...tls }, (path) => readFile(path))
  const checksHost = tls['ssl.endpoint.identification.algorithm'] !== ''
  return {
    ...tlsParameters(certificates, defaultBrokerConfig),
    ...(!checksHost && { checkServerIdentity: () => undefined })
  }
}
