import type { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'

/** Whether a certificate is made for the host or address at which its owner is reached. */
export function isForHost(certificate: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined
}
