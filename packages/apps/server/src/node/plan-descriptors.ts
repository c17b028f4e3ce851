import type { NodeConfig } from '../config/node-config.ts'

/** Divides the file descriptors of the process. */
export interface DescriptorPlan {
  /** The limit of the process. */
  readonly limit: number
  /** Files of partitions that stay open. */
  readonly logFiles: number
  /** Client connections. */
  readonly connections: number
}

/** What a node needs descriptors for, besides partitions and clients. */
interface DescriptorUses {
  readonly logDirs: number
  readonly hasTier?: boolean
}

export const descriptorUses = ({ logDirs, values }: NodeConfig): DescriptorUses => ({
  logDirs: logDirs.length,
  hasTier: values['remote.log.storage.system.enable']
})

/** More open files than this make nothing faster. */
const LOG_FILES_MAX = 1024
/**
 * Reserved for the runtime, the metadata log, other brokers and the admin port, and for the journal and checkpoints of each log
 * dir.
 */
const KEPT_ASIDE = 100
const KEPT_FOR_DIR = 16
/** Connections to the bucket, and open files of its cache. */
const KEPT_FOR_TIER = 64
/** The least of them are part of what is kept aside. */
const httpConnections = { min: 50, max: 1000, share: 1 / 64 }

/** Connections of the admin server, for a process with this limit. */
export function httpConnectionsMax(limit: number): number {
  const { min, max, share } = httpConnections
  return Math.min(max, Math.max(min, Math.floor(limit * share)))
}

/**
 * Partitions get half of the descriptors that are not reserved, as far as they need them, and clients get the rest. However
 * many clients connect, the logs, the quorum and the admin port continue to work.
 */
export function planDescriptors(limit: number, uses: DescriptorUses): DescriptorPlan {
  // With very few descriptors even the reserved part has to be reduced.
  const free = Math.max(limit - kept(uses) - (httpConnectionsMax(limit) - httpConnections.min), Math.floor(limit / 4))
  const logFiles = Math.min(LOG_FILES_MAX, Math.floor(free / 2))
  return { limit, logFiles, connections: free - logFiles }
}

/** The warning at the start when the partitions need more; undefined = there are enough. */
export function descriptorWarning(
  { limit, logFiles, connections }: DescriptorPlan,
  there: DescriptorUses & { readonly partitions: number }
): string | undefined {
  const wanted = Math.min(LOG_FILES_MAX, there.partitions)
  if (logFiles >= wanted) return undefined
  const enough = kept(there) + 2 * wanted
  return (
    `the limit of ${limit} open files and connections is low for ${there.partitions} partitions: ` +
    `their files have to be reopened constantly, and only ${connections} client connections are accepted. ` +
    `Allow at least ${enough}, preferably 100000 (LimitNOFILE in systemd, ulimit -n, or --ulimit nofile in Docker)`
  )
}

function kept({ logDirs, hasTier }: DescriptorUses): number {
  return KEPT_ASIDE + KEPT_FOR_DIR * logDirs + (hasTier === true ? KEPT_FOR_TIER : 0)
}
