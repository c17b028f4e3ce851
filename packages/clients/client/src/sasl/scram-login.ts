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

/** The client's side of a SCRAM login (RFC 5802). `send` carries a message to the broker, and resolves with its answer. */
export async function logInByScram(
  {
    mechanism,
    user,
    password
  }: { readonly mechanism: ScramMechanism; readonly user: string; readonly password: string },
  nonce: string,
  send: (message: Buffer) => Promise<Buffer>
): Promise<void> {
  const { header, bare } = formatClientFirst(user, nonce)
  const answer = (await send(Buffer.from(header + bare))).toString()
  const first = parseServerFirst(answer)
  // A stranger in the broker's place would ask for few iterations, and guess the password from the proof.
  if (first === undefined || !first.nonce.startsWith(nonce) || first.iterations < scramIterations.min) {
    throw new KafkaError(`the broker does not speak ${mechanism} as it should`)
  }
  const withoutProof = formatClientFinal({ header, nonce: first.nonce })
  const saltedPassword = await saltPassword(mechanism, password, first)
  const { proof, serverSignature } = scramProof(mechanism, saltedPassword, `${bare},${answer},${withoutProof}`)
  const last = (await send(Buffer.from(`${withoutProof},p=${proof.toString('base64')}`))).toString()
  if (last !== `v=${serverSignature.toString('base64')}`) {
    throw new KafkaError('the broker does not know the password: it may be a stranger in its place')
  }
}
