import type { BrokerId } from '@gregor/base'
import { ConfigResourceType, cordonedDirsProblem } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { LogDirs } from '../ports.ts'
import type { Failure } from '../requests/handler.ts'

/** The AlterConfigOp codes that can add entries to a list (SET and APPEND). AlterConfigs requests have no op code. */
const ADDING: ReadonlySet<number | undefined> = new Set([undefined, 0, 2])

interface BrokerResource {
  readonly resourceType: number
  /** The broker id, or empty for all brokers. */
  readonly resourceName: string
  readonly configs: readonly {
    readonly name: string
    readonly value: string | null
    readonly configOperation?: number
  }[]
}

interface Ports {
  readonly nodeId: BrokerId
  readonly logDirs: Pick<LogDirs, 'paths'>
}

/**
 * Rejects a change to `cordoned.log.dirs` if it names a directory that is not a log dir. Only the broker itself knows
 * its log dirs, so clients send these requests directly to that broker. The controller validates everything else.
 */
export function refuseForeignDirs<Resource extends BrokerResource>(
  ports: Ports,
  resources: readonly Resource[]
): ReadonlyMap<Resource, Failure & Pick<Resource, 'resourceType' | 'resourceName'>> {
  const refused = new Map<Resource, Failure & Pick<Resource, 'resourceType' | 'resourceName'>>()
  for (const resource of resources) {
    const { resourceType, resourceName } = resource
    const problem = problemOf(ports, resource)
    if (problem !== undefined) refused.set(resource, { ...problem, resourceType, resourceName })
  }
  return refused
}

function problemOf(
  { nodeId, logDirs }: Ports,
  { resourceType, resourceName, configs }: BrokerResource
): Failure | undefined {
  const isOwn = resourceName === String(nodeId) || resourceName === ''
  if (resourceType !== ConfigResourceType.broker || !isOwn) return undefined
  for (const { name, value, configOperation } of configs) {
    if (name !== 'cordoned.log.dirs' || !ADDING.has(configOperation)) continue
    const dirs = (value ?? '').split(',').map((dir) => dir.trim())
    const problem = cordonedDirsProblem(
      dirs.filter((dir) => dir !== ''),
      logDirs.paths
    )
    if (problem !== undefined) return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: `${name} ${problem}` }
  }
  return undefined
}
