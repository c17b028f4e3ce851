import {
  formatClientFinal,
  formatClientFirst,
  parseServerFirst,
  saltPassword,
  scramIterations,
  type ScramMechanism,
  scramProof
} from '@gregor/protocol'
import { KafkaError } from '../errors.ts'

/** The client side of a SCRAM exchange (RFC 5802). `send` sends a message to the broker and returns its response. */
export async function logInByScram(
  { mechanism, user, password }: Readonly<{ mechanism: ScramMechanism; user: string; password: string }>,
  nonce: string,
  send: (message: Buffer) => Promise<Buffer>
): Promise<void> {
  const { header, bare } = formatClientFirst(user, nonce)
  const response = (await send(Buffer.from(header + bare))).toString()
  const first = parseServerFirst(response)
  // A rogue broker could request a low iteration count and then brute-force the password from the client's proof.
  if (first === undefined || !first.nonce.startsWith(nonce) || first.iterations < scramIterations.min) {
    throw new KafkaError(`the broker sent an invalid ${mechanism} message`)
  }
  const withoutProof = formatClientFinal({ header, nonce: first.nonce })
  const saltedPassword = await saltPassword(mechanism, password, first)
  const { proof, serverSignature } = scramProof(mechanism, saltedPassword, `${bare},${response},${withoutProof}`)
  const last = (await send(Buffer.from(`${withoutProof},p=${proof.toString('base64')}`))).toString()
  if (last !== `v=${serverSignature.toString('base64')}`) {
    throw new KafkaError('the SCRAM server signature is invalid: the server may be impersonating the broker')
  }
}
