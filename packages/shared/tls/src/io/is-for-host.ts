import type { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'

export function isForHost(certificate: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined
}
