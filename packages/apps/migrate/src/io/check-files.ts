import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { nodeFileSystem } from '@gregor/log'
import { type CheckResult, PENDING_METADATA } from '../check/check-result.ts'
import { type Inventory, logName, sumCounts } from '../check/inventory.ts'
import { CHECK_FILE, INVENTORY_FILE } from '../marker.ts'

async function readJson<Content>(path: string): Promise<Content | undefined> {
  if (!existsSync(path)) return undefined
  try {
    return JSON.parse(await readFile(path, 'utf8')) as Content
  } catch (cause) {
    throw new Error(`${path} cannot be read. Restore it, or delete it to skip the migration check`, { cause })
  }
}

/** Returns undefined if the check has finished or if 0.2.0 built the directory. */
export const readInventory = (metadataDir: string): Promise<Inventory | undefined> =>
  readJson(join(metadataDir, INVENTORY_FILE))

export const readResult = (metadataDir: string): Promise<CheckResult | undefined> =>
  readJson(join(metadataDir, CHECK_FILE))

/**
 * Summarizes the results of the migration check for use in health checks. Returns undefined if the node was not
 * migrated.
 */
export async function summarizeCheck(metadataDir: string) {
  const file = join(metadataDir, CHECK_FILE)
  // An unreadable file must not hide the broker's other health data. The check then counts as unfinished.
  const result = await readResult(metadataDir).catch(() => ({ pending: [file], mismatches: [] }))
  if (result === undefined) return undefined
  const { pending, mismatches } = result
  const lostOffsets = mismatches.filter((text) => text.includes('Kafka has the offset of group ')).length
  return { differences: mismatches.length, lostOffsets, pending: pending.length, file }
}

export const saveResult = (metadataDir: string, result: CheckResult): Promise<void> =>
  nodeFileSystem.replaceFile(join(metadataDir, CHECK_FILE), `${JSON.stringify(result, undefined, 2)}\n`)

export async function saveInventory(metadataDir: string, inventory: Inventory): Promise<void> {
  await nodeFileSystem.replaceFile(join(metadataDir, INVENTORY_FILE), JSON.stringify(inventory))
  const pending = [PENDING_METADATA, ...inventory.logs.map(logName)]
  await saveResult(metadataDir, { pending, served: sumCounts(), changed: 0, mismatches: [] })
}
