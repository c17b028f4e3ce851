import type { HostPort } from '@gregor/base'
import type { CredentialSource } from '@gregor/s3/client'

/** The settings that the broker passes to a connector's process to restrict the addresses and files that it may use. */
export interface SafetySettings {
  /** `connect.allowed.hosts`. An empty list is treated as `*`. */
  readonly allowedHosts: readonly string[]
  /** True if all of the broker's listeners are bound to loopback addresses. */
  readonly isLoopbackOnly: boolean
  /** Every known listener of every node, including controller and admin ports. An empty host means this machine. */
  readonly clusterAddresses: readonly HostPort[]
  /** `connect.file.roots`. */
  readonly fileRoots: readonly string[]
  /** Directories that are forbidden even inside a root: the log dirs and `connect.secrets.dir`. */
  readonly closedDirectories: readonly string[]
  /** `connect.s3.credentials`. It is set only for a connector that needs them. */
  readonly awsCredentials?: CredentialSource | undefined
}
