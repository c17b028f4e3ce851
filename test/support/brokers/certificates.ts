import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A private key with its certificate. */
export interface IssuedCertificate {
  /** A PEM file with the key and the certificate, in the format that `ssl.keystore.location` expects. */
  readonly file: string
  readonly keyFile: string
  readonly certificateFile: string
}

/** Issues certificates with `openssl` in a temporary directory. */
export class CertificateAuthority {
  readonly folder = mkdtempSync(join(tmpdir(), 'gregor-certificates-'))
  /** The CA certificate for trust stores. */
  readonly file = join(this.folder, 'ca.pem')
  #count = 0

  constructor(name = 'Test CA') {
    this.#request([`-subj=/CN=${name}`, `-keyout=${join(this.folder, 'ca.key')}`, `-out=${this.file}`])
  }

  /**
   * `subject` uses openssl's format, such as `/O=Example/CN=alice`. `hosts` lists the names for which the certificate
   * is valid.
   */
  issue(
    subject: string,
    { days = 30, hosts = 'DNS:localhost,IP:127.0.0.1', usage = 'serverAuth,clientAuth' } = {}
  ): IssuedCertificate {
    const path = join(this.folder, String(++this.#count))
    const issued = { file: `${path}.pem`, keyFile: `${path}.key`, certificateFile: `${path}.crt` }
    this.#request([
      `-CA=${this.file}`,
      `-CAkey=${join(this.folder, 'ca.key')}`,
      `-days=${days}`,
      '-extensions=usr_cert',
      `-addext=subjectAltName=${hosts}`,
      `-addext=extendedKeyUsage=${usage}`,
      `-subj=${subject}`,
      `-keyout=${issued.keyFile}`,
      `-out=${issued.certificateFile}`
    ])
    writeFileSync(issued.file, readFileSync(issued.keyFile) + '\n' + readFileSync(issued.certificateFile))
    return issued
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }

  #request(args: readonly string[]): void {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes']
    execFileSync('openssl', ['req', '-x509', ...key, ...args], { stdio: ['ignore', 'ignore', 'pipe'] })
  }
}
