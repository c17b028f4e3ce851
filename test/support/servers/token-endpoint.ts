import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

const encoded = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url')

/** Starts an identity provider that issues unsigned tokens to the client `link` with the secret `secret`. */
export async function startTokenEndpoint(lifetimeSeconds: number) {
  const forms: string[] = []
  const server = createServer((request, response) => {
    void text(request).then((form) => {
      forms.push(form)
      if (request.headers.authorization !== `Basic ${btoa('link:secret')}`)
        return response.writeHead(401).end(JSON.stringify({ error: 'invalid_client' }))
      const now = Date.now() / 1000
      const claims = { sub: 'link', jti: String(forms.length), iat: now, exp: now + lifetimeSeconds }
      return response.end(JSON.stringify({ access_token: `${encoded({ alg: 'none' })}.${encoded(claims)}.` }))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`
  return { url, forms, close: () => void server.close() }
}
