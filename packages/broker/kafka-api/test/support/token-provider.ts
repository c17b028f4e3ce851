import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { IssuedCertificate } from '../../../../../test/support/brokers/certificates.ts'
import { exportJWK, generateKeyPair, type GenerateKeyPairResult, SignJWT } from 'jose'

/** A fake identity provider on loopback. It signs tokens, issues them to clients and publishes its keys. */
export class TokenProvider {
  /** The keys, indexed by key id. Tokens are signed with the newest key. */
  readonly #keys = new Map<string, GenerateKeyPairResult>()
  readonly #server: Server
  readonly #protocol: string
  requests = 0

  /** Uses TLS if a certificate is given. */
  static async start(certificate?: IssuedCertificate): Promise<TokenProvider> {
    const provider = new TokenProvider(certificate)
    await provider.addKey('first')
    provider.#server.listen(0, '127.0.0.1')
    await once(provider.#server, 'listening')
    return provider
  }

  private constructor(certificate: IssuedCertificate | undefined) {
    const answer: RequestListener = (request, response) => {
      this.requests++
      const responded = request.method === 'POST' ? this.#granted(request) : this.published()
      response.setHeader('content-type', 'application/json')
      void responded.then((body) => response.end(body))
    }
    const pem = certificate && readFileSync(certificate.file)
    this.#protocol = pem === undefined ? 'http' : 'https'
    this.#server = pem === undefined ? createServer(answer) : createTlsServer({ key: pem, cert: pem }, answer)
  }

  get url(): string {
    return `${this.#protocol}://127.0.0.1:${(this.#server.address() as AddressInfo).port}/keys`
  }

  async addKey(kid: string): Promise<void> {
    this.#keys.set(kid, await generateKeyPair('ES256', { extractable: true }))
  }

  async published(): Promise<string> {
    const keys = Array.from(this.#keys, async ([kid, { publicKey }]) => ({ ...(await exportJWK(publicKey)), kid }))
    return JSON.stringify({ keys: await Promise.all(keys) })
  }

  /** Builds the response to a token request. The requested scope is used as the token's audience. */
  async #granted(request: IncomingMessage): Promise<string> {
    const scope = new URLSearchParams(await text(request)).get('scope')
    return JSON.stringify({ access_token: await this.token({ aud: scope }), token_type: 'Bearer', expires_in: 3600 })
  }

  /** Creates a valid token for alice. `claims` and `header` override its fields; undefined omits a field. */
  async token(claims: object = {}, header: object = {}): Promise<string> {
    const [kid, { privateKey }] = [...this.#keys].at(-1)!
    const nowS = Math.floor(Date.now() / 1000)
    const usual = { iss: 'https://provider.example', aud: 'kafka', sub: 'alice', iat: nowS, exp: nowS + 3600 }
    return new SignJWT({ ...usual, ...claims }).setProtectedHeader({ alg: 'ES256', kid, ...header }).sign(privateKey)
  }

  async stop(): Promise<void> {
    this.#server.close()
    this.#server.closeAllConnections()
    await once(this.#server, 'close')
  }
}
