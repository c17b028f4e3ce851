import type { Metadata } from '@grpc/grpc-js'
import { err, type Logger, type Result } from '@gregor/base'
import { checkGreeting, parseGreeting } from '../handshake.ts'
import type { PeerIdentity } from '../peer-stream.ts'
import type { LocalIdentity } from '../peers.ts'

/** Accepts or rejects a caller before any of its messages are read. A rejected caller receives the error. */
export type Admit = (
  metadata: Metadata,
  from: { readonly remote: string; readonly method: string }
) => Result<PeerIdentity, string>

export function createAdmission(options: {
  readonly identity: LocalIdentity
  readonly logger: Logger
  readonly closing: () => boolean
}): Admit {
  const { identity, logger, closing } = options
  // A misconfigured peer retries several times a second, so warn again only when the reason changes.
  let warned = ''
  return (metadata, { remote, method }) => {
    if (closing()) return err(`node ${identity.nodeId} is shutting down`)
    const header = (name: string): string | undefined => metadata.get(name)[0]?.toString()
    const admitted = checkGreeting(parseGreeting(header), identity)
    if (admitted.ok) return admitted
    const level = warned === admitted.error ? 'debug' : 'warn'
    warned = admitted.error
    logger[level]({ remote, method, reason: admitted.error }, 'rejected a peer')
    return admitted
  }
}
