import type { NodeConfig } from '../config/node-config.ts'

export interface DescriptorPlan {
  readonly limit: number
  readonly logFiles: number
  readonly connections: number
}

interface DescriptorUses {
  readonly logDirs: number
  readonly hasTier?: boolean
}

export const descriptorUses = ({ logDirs, values }: NodeConfig): DescriptorUses => ({
  logDirs: logDirs.length,
  hasTier: values['remote.log.storage.system.enable']
})

/** The limit on open log files. A higher limit does not improve performance. */
const LOG_FILES_MAX = 1024
/**
 * The number of file descriptors that are reserved for the runtime, the metadata log, peer connections, the admin port,
 * and each directory's journal and checkpoints.
 */
const RESERVED = 100
const RESERVED_PER_DIR = 16
/** File descriptors that are reserved for connections to the bucket and for the files in its cache. */
const RESERVED_FOR_TIER = 64
/** The file descriptor reserve is already large enough to cover the minimum number of HTTP connections. */
const httpConnections = { min: 50, max: 1000, share: 1 / 64 }

export function httpConnectionsMax(limit: number): number {
  const { min, max, share } = httpConnections
  return Math.min(max, Math.max(min, Math.floor(limit * share)))
}

/**
 * Partitions get up to half of the unreserved file descriptors, and clients get the rest. This keeps the logs, the
 * quorum and the admin port working no matter how many clients connect.
 */
export function planDescriptors(limit: number, uses: DescriptorUses): DescriptorPlan {
  // If very few file descriptors are available, the reserve has to shrink too.
  const free = Math.max(
    limit - reserved(uses) - (httpConnectionsMax(limit) - httpConnections.min),
    Math.floor(limit / 4)
  )
  const logFiles = Math.min(LOG_FILES_MAX, Math.floor(free / 2))
  return { limit, logFiles, connections: free - logFiles }
}

/** Returns a startup warning if there are not enough file descriptors for the partitions. */
export function descriptorWarning(
  { limit, logFiles, connections }: DescriptorPlan,
  uses: DescriptorUses & { readonly partitions: number }
): string | undefined {
  const wanted = Math.min(LOG_FILES_MAX, uses.partitions)
  if (logFiles >= wanted) return undefined
  const enough = reserved(uses) + 2 * wanted
  return (
    `the limit of ${limit} open files and connections is low for ${uses.partitions} partitions: ` +
    `their files have to be reopened constantly, and only ${connections} client connections are accepted. ` +
    `Allow at least ${enough}, preferably 100000 (LimitNOFILE in systemd, ulimit -n, or --ulimit nofile in Docker)`
  )
}

function reserved({ logDirs, hasTier }: DescriptorUses): number {
  return RESERVED + RESERVED_PER_DIR * logDirs + (hasTier === true ? RESERVED_FOR_TIER : 0)
}
