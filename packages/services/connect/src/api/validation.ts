import type { ConnectorConfig } from '@gregor/admin/connect'
import type { BrokerId } from '@gregor/base'
import type { HttpRequest } from '@gregor/http'
import { checkConfig, configOf, maskText, pluginOf } from '../config/index.ts'
import { restoreSecrets } from '../config/masks.ts'
import type { Problem } from '../kit/index.ts'
import { callChild } from './call-child.ts'
import { resolveOn } from './child-settings.ts'
import { checkAgainstCluster } from './cluster-checks.ts'
import type { ResolvedConfig } from './resolve-secrets.ts'
import { allConnectors, type Connector } from './stored-connectors.ts'

export interface Validated {
  /** The config to store, in which the masks are replaced by the stored secrets. */
  readonly config: ConnectorConfig
  readonly resolved: ResolvedConfig
  readonly problems: readonly Problem[]
  /** The broker to which the connector is pinned. */
  readonly broker: number | undefined
}

const FORWARD_TIMEOUT_MS = 60_000

export const isError = ({ isWarning }: Problem): boolean => isWarning !== true

/**
 * Checks a config and, if `connects` is set, the external system. If the connector's directory exists only on another
 * broker, the request is forwarded to that broker, and its response is returned as `forwarded`.
 */
export async function validate(
  request: HttpRequest,
  given: ConnectorConfig,
  { previous, connects }: { readonly previous: Connector | undefined; readonly connects: boolean }
) {
  const checked = await checkLocally(request, given, previous)
  const { broker = request.node.nodeId, resolved, problems } = checked
  if (problems.some(isError)) return checked
  const conflict = await conflictOf(request, resolved)
  if (conflict !== undefined) return { ...checked, problems: [...problems, conflict] }
  if (!connects) return checked
  if (broker !== request.node.nodeId && !request.isForwarded) {
    return { forwarded: await request.forward(broker, { timeoutMs: FORWARD_TIMEOUT_MS }) }
  }
  return { ...checked, problems: [...problems, ...(await checkExternally(request, resolved, previous))] }
}

function claimOf(values: ResolvedConfig['config']) {
  const { plugin, config } = configOf(values)
  return plugin.exclusive?.(config)
}

/** Only a connector's config leads to what it has in the external system, so a new config must not lose track of that. */
async function checkExternally(
  request: HttpRequest,
  resolved: ResolvedConfig,
  previous?: Connector
): Promise<Problem[]> {
  const left = previous && pluginOf(previous.connector.class)?.leavesBehind
  const old = left === undefined ? undefined : await resolveOn(request.node, previous!.config.config)
  const claim = old && claimOf(old.config)
  if (!old || !claim || claim.what === claimOf(resolved.config)?.what) return callChild(request, 'validate', resolved)
  if (configOf(resolved.config).plugin.leavesBehind !== left) {
    const message = `Another connector.class would leave behind ${left}. Delete the connector, and create it again.`
    return [{ key: 'connector.class', message }]
  }
  return callChild(request, 'validate', { ...resolved, secrets: [...resolved.secrets, ...old.secrets] }, old.config)
}

/**
 * Checks the stored configs for a connector that uses the same exclusive resource. The external system cannot reveal
 * the conflict, because a paused or failed connector holds no lock there.
 */
async function conflictOf(request: HttpRequest, resolved: ResolvedConfig): Promise<Problem | undefined> {
  const claim = claimOf(resolved.config)
  if (claim === undefined) return undefined
  for (const { name, config } of await allConnectors(request)) {
    if (name === resolved.config['name']) continue
    if (claimOf((await resolveOn(request.node, config.config)).config)?.what !== claim.what) continue
    const message = `The ${claim.what} belongs to connector ${name}. Choose another ${claim.key}, or delete that connector.`
    return { key: claim.key, message: maskText(message, resolved.secrets) }
  }
  return undefined
}

async function checkLocally(request: HttpRequest, given: ConnectorConfig, previous?: Connector): Promise<Validated> {
  const { node } = request
  const restored = restoreSecrets(given, previous?.config.config)
  const resolved = await resolveOn(node, restored.config)
  const earlier = [...restored.problems, ...resolved.problems]
  const problems = [
    ...earlier,
    ...checkConfig(new Map(Object.entries(resolved.config)))
      .filter(({ key }) => earlier.every((problem) => problem.key !== key))
      .map((problem) => ({ ...problem, message: maskText(problem.message, resolved.secrets) }))
  ]
  const checked = { config: restored.config, resolved, problems, broker: undefined }
  if (problems.some(isError)) return checked
  const { plugin, config } = configOf(resolved.config)
  for (const problem of await checkAgainstCluster(request, plugin, config))
    problems.push({ ...problem, message: maskText(problem.message, resolved.secrets) })
  if (problems.some(isError)) return checked
  const wanted = plugin.brokerOf?.(config)
  const broker = wanted === 'here' ? (previous?.broker ?? node.nodeId) : wanted
  if (broker === undefined || node.metadata.image.brokers.has(broker as BrokerId)) return { ...checked, broker }
  const key = plugin.keys.find(({ name }) => name.includes('broker') && config.given.has(name))?.name ?? 'name'
  const message = maskText(`The connector needs broker ${broker}, which is not in the cluster.`, resolved.secrets)
  return { ...checked, problems: [...problems, { key, message }] }
}
