import { readFile } from 'node:fs/promises'
import { HttpCallError, httpRequest } from '@gregor/base/http'
import { defaultBrokerConfig } from '@gregor/config'
import { loadCertificates, tlsParameters } from '@gregor/tls'
import type { ReadUrl } from '../authentication/sasl-mechanism.ts'

/** The timeout is shorter than the request timeout of Kafka clients. Kafka follows redirects too. */
const call = { agent: false, headers: { accept: 'application/json, */*' }, timeoutMs: 5000, redirectsMax: 5 }

export const readUrl: ReadUrl = async (url, { signal, tls }) => {
  if (url.protocol === 'file:') return readFile(url, { encoding: 'utf8', signal })
  try {
    const reply = await httpRequest({ ...call, url, signal, tls: () => trusting(tls) })
    if (reply.status === 200) return await reply.text()
    reply.stream.destroy()
    throw new Error(`${url.host} responded with ${reply.status} ${reply.stream.statusMessage}`)
  } catch (cause) {
    throw cause instanceof HttpCallError ? new Error(`${url.host}: ${cause.message}`, { cause }) : cause
  }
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
