import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Logger } from '@gregor/base'
import { type CheckResult, PENDING_METADATA, resultText, verdictOf } from '../check/check-result.ts'
import { type CheckedCluster, ServedCheck } from '../check/served-check.ts'
import { CHECK_FILE, INVENTORY_FILE } from '../marker.ts'
import { readInventory, readResult, saveResult } from './check-files.ts'

export interface CheckedNode extends CheckedCluster {
  readonly onMetadata: (listener: () => void) => void
  /** Whether the cluster has just started from this node's copy of Kafka's metadata. */
  readonly isOwnCopy: () => boolean
}

/** Starts the check in the background on a running node. */
export type StartCheck = (node: CheckedNode) => { stop(): Promise<void> }

interface CheckContext {
  readonly metadataDir: string
  readonly logger: Logger
}

const ROUND_MS = 1_000
const ROUNDS_PER_WARNING = 60
const LOGGED_MISMATCHES_MAX = 100

/** Returns undefined if the check has finished. If the check failed, the failure is logged again on every start. */
export async function openCheck(place: CheckContext): Promise<StartCheck | undefined> {
  const saved = await readResult(place.metadataDir)
  if (saved === undefined) return undefined
  if (saved.pending.length === 0 && verdictOf(saved) === 'failed') logResult(saved, place)
  const inventory = saved.pending.length === 0 ? undefined : await readInventory(place.metadataDir)
  if (inventory === undefined) return undefined
  return (node) => {
    const check = new ServedCheck(inventory, node, saved)
    // This check uses the first metadata image, so it runs before any client has had a chance to delete a topic or an
    // ACL.
    const checkMetadata = (): void => {
      if (node.image.clusterId !== undefined) check.checkMetadata({ isOwnCopy: node.isOwnCopy() })
    }
    checkMetadata()
    node.onMetadata(checkMetadata)
    const stopping = new AbortController()
    const done = runCheck(check, { ...place, saved }, stopping.signal).catch((error: unknown) => {
      place.logger.error({ err: error }, 'The migration check was interrupted. It continues at the next start')
    })
    return {
      stop: () => {
        stopping.abort()
        return done
      }
    }
  }
}

async function runCheck(
  check: ServedCheck,
  { saved, ...place }: CheckContext & { readonly saved: CheckResult },
  signal: AbortSignal
): Promise<void> {
  let pendingCount = saved.pending.length
  for (let round = 1; !signal.aborted; round++) {
    if (!check.result.pending.includes(PENDING_METADATA)) await check.checkLogs()
    const { result } = check
    if (result.pending.length < pendingCount) await saveResult(place.metadataDir, result)
    pendingCount = result.pending.length
    if (pendingCount === 0) {
      logResult(result, place)
      return rm(join(place.metadataDir, INVENTORY_FILE), { force: true })
    }
    if (round % ROUNDS_PER_WARNING === 0) place.logger.warn({ lastProblem: check.lastProblem }, resultText(result))
    await sleep(ROUND_MS, undefined, { signal }).catch(() => {})
  }
}

function logResult(result: CheckResult, { metadataDir, logger }: CheckContext): void {
  const fields = { served: result.served, changed: result.changed }
  if (verdictOf(result) === 'passed') return logger.info(fields, resultText(result))
  for (const mismatch of result.mismatches.slice(0, LOGGED_MISMATCHES_MAX)) logger.error({}, mismatch)
  const file = join(metadataDir, CHECK_FILE)
  logger.error(fields, `${resultText(result)} ${file} lists all errors. Delete that file once you have resolved them`)
}
