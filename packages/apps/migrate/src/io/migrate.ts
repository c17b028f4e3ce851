import { addressText, asError, type Random } from '@gregor/base'
import { DirectoryLockedError } from '@gregor/log'
import { decodeMetadataBatch, encodeMetadataBatch, MetadataStore } from '@gregor/metadata'
import type { CheckResult } from '../check/check-result.ts'
import { Findings } from '../findings.ts'
import type { Origin } from '../marker.ts'
import type { KafkaNode } from '../node.ts'
import { checkFormats, checkLogs, noteRunning } from '../plan/check-logs.ts'
import { importMetadata } from '../plan/import-metadata.ts'
import { planFiles } from '../plan/plan-files.ts'
import { MigrationRefused, refuse } from '../refusal.ts'
import { type Outcome, type Plan, planOf } from '../summary.ts'
import { buildDirectories } from './build.ts'
import { readResult } from './check-files.ts'
import { gregorDirectoryOf } from './gregor-directory.ts'
import { kafkaLogEnd } from './markers.ts'
import { checkStopped, type FoundNode, heldLock, readNode } from './read-node.ts'
import { takeInventory } from './take-inventory.ts'
import { canLinkFrom, checkFreeSpace, findEarlierAttempt, noteCaveats } from './targets.ts'

export interface MigrateOptions {
  readonly isDryRun: boolean
  readonly random: Random
  /** Called when all checks have passed, before anything is built. */
  readonly onPlan: (plan: Plan) => void
}

/** Migrates one stopped Apache Kafka node. If it throws MigrationRefused, nothing has been changed. */
export async function migrate(node: KafkaNode, options: MigrateOptions): Promise<Outcome> {
  try {
    return await checkAndBuild(node, options)
  } catch (error) {
    throw explained(error)
  }
}

/** Returns the progress of the post-migration check, or undefined if 0.2.0 migrated the node. */
export function checkResultOf({ metadataDir }: KafkaNode): Promise<CheckResult | undefined> {
  return readResult(gregorDirectoryOf(metadataDir))
}

async function checkAndBuild(node: KafkaNode, { isDryRun, random, onPlan }: MigrateOptions): Promise<Outcome> {
  const isRunning = isDryRun && (await heldLock(node)) !== undefined
  if (!isDryRun) await checkStopped(node)
  const earlier = await findEarlierAttempt(node)
  if (earlier === 'built') return 'already built'
  if (earlier === 'in use') return 'in use'
  const findings = new Findings()
  if (earlier === 'unfinished') findings.note("An earlier attempt was interrupted. Rebuilding Gregor's directories")
  if (earlier === 'outdated')
    findings.note("Kafka has run since the last attempt, but Gregor has not. Rebuilding Gregor's directories")
  if (earlier === 'unchecked')
    findings.note('An earlier version of Gregor built the directories but was never started with them. Rebuilding them')
  const logEnd = kafkaLogEnd(node.metadataDir) ?? ''
  const found = await readNode(node, { isRunning, findings })
  const { image, clusterId } = found
  const targets = new Map(found.dirs.map(({ path }) => [path, gregorDirectoryOf(path)]))
  const importing = { ...node, explicit: node.broker.explicit, targets }
  const records = importMetadata(image, { clusterId, node: importing, random, findings })
  checkFormats(found.dirs, findings)
  if (isRunning) noteRunning(image, findings)
  else checkLogs(image, node.nodeId, found.dirs, findings)
  const batch = encodeMetadataBatch(records)
  const imported = new MetadataStore()
  imported.restore(1, decodeMetadataBatch(batch))
  const inventory = await takeInventory(found, { nodeId: node.nodeId, imported, findings })
  const linkable = []
  for (const dir of found.dirs) {
    const canLink = await canLinkFrom(dir.path, { isDryRun, findings })
    linkable.push({ ...dir, target: targets.get(dir.path)!, canLink })
  }
  const dirs = planFiles(image, linkable)
  await checkFreeSpace(node, dirs, findings)
  await noteCaveats(dirs, findings)
  findings.refuseIfAny()
  onPlan(planOf({ node, clusterId, image, dirs, inventory, notes: findings.notes }))
  if (isDryRun) return 'checked'
  await buildDirectories({
    dirs,
    nodeId: node.nodeId,
    clusterId,
    origin: originOf(node, found, logEnd),
    records: node.roles.controller ? batch : undefined,
    inventory,
    random,
    check: async () => {
      await checkStopped(node)
      const hasStarted =
        (kafkaLogEnd(node.metadataDir) ?? '') !== logEnd || (await findEarlierAttempt(node)) === 'in use'
      if (hasStarted) refuse('Kafka or Gregor was started during the migration. Stop it and try again')
    }
  })
  return 'built'
}

function originOf({ metadataDir, roles, values }: KafkaNode, found: FoundNode, logEnd: string): Origin {
  const { image, run, position, dirs } = found
  const listener = values['controller.listener.names'][0]?.toUpperCase()
  const voters = image.voters.flatMap(
    ({ endpoints }) => endpoints.find(({ name }) => name === listener) ?? endpoints[0] ?? []
  )
  return {
    kafkaMetadataDir: metadataDir,
    kafkaLogEnd: logEnd,
    folders: dirs.length,
    run,
    position: roles.controller ? position : undefined,
    voters: voters.map(addressText)
  }
}

/** Turns disk errors into messages for the operator, because such errors are not bugs. */
function explained(error: unknown): unknown {
  const { code, message } = asError(error) as NodeJS.ErrnoException
  if (error instanceof DirectoryLockedError)
    return new MigrationRefused([`Gregor or another \`gregor migrate\` is running: ${message}`])
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new MigrationRefused([`There is no space left on the disk (${message}). Free some space and try again`])
  if (code === 'EACCES' || code === 'EPERM')
    return new MigrationRefused([`${message}. Try again as the user that runs Kafka`])
  return code?.startsWith('E') === true && !code.startsWith('ERR_') ? new MigrationRefused([message]) : error
}
