import { createSecureContext } from 'node:tls'
import type { TlsParameters } from '../tls-parameters.ts'

/** Throws OpenSSL's error if the parameters are unusable. */
export function tryParameters(parameters: TlsParameters): void {
  createSecureContext(parameters)
}
