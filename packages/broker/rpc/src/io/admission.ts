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

/** The maximum number of distinct reasons to remember. */
const REASONS_MAX = 100

export function createAdmission(options: {
  readonly identity: LocalIdentity
  readonly logger: Logger
  readonly closing: () => boolean
}): Admit {
  const { identity, logger, closing } = options
  // Each rejected peer retries several times a second, so warn only once about each reason.
  const warned = new Set<string>()
  return (metadata, { remote, method }) => {
    if (closing()) return err(`node ${identity.nodeId} is shutting down`)
    const header = (name: string): string | undefined => metadata.get(name)[0]?.toString()
    const admitted = checkGreeting(parseGreeting(header), identity)
    if (admitted.ok) return admitted
    const level = warned.has(admitted.error) ? 'debug' : 'warn'
    if (warned.size >= REASONS_MAX) warned.clear()
    warned.add(admitted.error)
    logger[level]({ remote, method, reason: admitted.error }, 'rejected a peer')
    return admitted
  }
}
