import {
  formatClientFinal,
  formatClientFirst,
  parseServerFirst,
  saltPassword,
  type ScramMechanism,
  scramProof
} from '@gregor/protocol'
import { SaslAuthenticateApi, type SaslAuthenticateResponse } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi, type SaslHandshakeResponse } from '@gregor/protocol/messages/sasl-handshake'
import type { TestClient } from './test-client.ts'

export const handshake = (client: TestClient, mechanism: string): Promise<SaslHandshakeResponse> =>
  client.call(SaslHandshakeApi, 1, { mechanism })

export const authenticate = (client: TestClient, message: string): Promise<SaslAuthenticateResponse> =>
  client.call(SaslAuthenticateApi, 2, { authBytes: Buffer.from(message) })

export interface ScramLogin {
  readonly mechanism: ScramMechanism
  readonly user: string
  readonly password: string
  /** If set, the final message uses this nonce instead of the real one. */
  readonly nonce?: string
  readonly header?: string
  /** True if the user name is a delegation token id. */
  readonly byToken?: boolean
}

/** Logs in with SCRAM. Returns the last response and the server's first message. */
export async function scramLogin(
  client: TestClient,
  { mechanism, user, password, byToken = false, ...changed }: ScramLogin
): Promise<SaslAuthenticateResponse & { readonly first: string }> {
  await handshake(client, mechanism)
  const { header, bare: plain } = formatClientFirst(user, 'clientnonce')
  const bare = byToken ? `${plain},tokenauth=true` : plain
  const first = (await authenticate(client, header + bare)).authBytes.toString()
  const { nonce, salt, iterations } = parseServerFirst(first)!
  const withoutProof = formatClientFinal({ header, nonce, ...changed })
  const saltedPassword = await saltPassword(mechanism, password, { salt, iterations })
  const { proof } = scramProof(mechanism, saltedPassword, `${bare},${first},${withoutProof}`)
  return { ...(await authenticate(client, `${withoutProof},p=${proof.toString('base64')}`)), first }
}
