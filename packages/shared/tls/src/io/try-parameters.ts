import { createSecureContext } from 'node:tls'
import type { TlsParameters } from '../tls-parameters.ts'

/** Throws OpenSSL's error when it cannot speak TLS with them. */
export function tryParameters(parameters: TlsParameters): void {
  createSecureContext(parameters)
}
