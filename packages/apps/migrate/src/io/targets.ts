import { constants, existsSync } from 'node:fs'
import { access, link, readdir, rm, stat } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { groupBy, sizeText } from '@gregor/base'
import { nodeFileSystem } from '@gregor/log'
import type { Findings } from '../findings.ts'
import { CHECK_FILE, siblingDirectory, MARKER_FILE } from '../marker.ts'
import { type KafkaNode, kafkaDirectoriesOf } from '../node.ts'
import { type DirPlan, totalOf } from '../plan/plan-files.ts'
import { refuse } from '../refusal.ts'
import { gregorDirectoryOf, isVolumeRoot } from './gregor-directory.ts'
import { hasRun, kafkaLogEnd, readMarker } from './markers.ts'

/** A Gregor directory is considered empty if it has only OS-created entries, lock files and unfinished marker files. */
export const isIgnorableEntry = (name: string): boolean =>
  name === 'lost+found' || name.startsWith('.lock') || name === `${MARKER_FILE}.tmp`

/**
 * The state that earlier attempts left behind. 'built' and 'in use' need no further work. 'outdated', 'unfinished' and
 * 'unchecked' directories are rebuilt, because they contain no records of their own. 'unchecked' means that the
 * directory was built by 0.2.0, which did not have the post-migration check.
 */
export type EarlierAttempt = 'none' | 'unfinished' | 'outdated' | 'unchecked' | 'built' | 'in use'

/** Rejects the migration if Gregor's directories contain data that exists nowhere else. */
export async function findEarlierAttempt(node: KafkaNode): Promise<EarlierAttempt> {
  const targets = kafkaDirectoriesOf(node).map(gregorDirectoryOf)
  const markers = targets.map(readMarker)
  for (const target of targets.filter((directory, index) => markers[index] === undefined && existsSync(directory))) {
    if ((await readdir(target)).every(isIgnorableEntry)) continue
    refuse(`${target} is needed for Gregor's data, but contains other files. Move them elsewhere and try again`)
  }
  const origin = markers[0]?.origin
  const hasKafkaRun =
    origin !== undefined && (kafkaLogEnd(node.metadataDir) ?? origin.kafkaLogEnd) !== origin.kafkaLogEnd
  if (targets.some(hasRun)) {
    if (origin !== undefined && !hasKafkaRun) return 'in use'
    refuse(
      `Gregor has already used ${targets.filter(hasRun).join(', ')}${hasKafkaRun ? ', and Kafka has run since the last migration' : ''}. Records written only to Gregor would be lost. ` +
        "To start over from Kafka's data, delete Gregor's directories on all hosts first"
    )
  }
  if (hasKafkaRun) return 'outdated'
  if (markers.every((marker) => marker?.origin !== undefined))
    return existsSync(join(targets[0]!, CHECK_FILE)) ? 'built' : 'unchecked'
  return markers.every((marker) => marker === undefined) ? 'none' : 'unfinished'
}

/** Returns the Gregor directory if it exists, and otherwise its parent. */
function nearestDirectory(kafkaDirectory: string): string {
  const target = gregorDirectoryOf(kafkaDirectory)
  return existsSync(target) ? target : dirname(target)
}

/**
 * Checks that the Gregor directory can be created. Returns whether files can be hard-linked into it. A dry run does not
 * try to create a link, so it cannot detect that the directories are on separate mounts of the same file system.
 */
export async function canLinkFrom(
  kafkaDirectory: string,
  { isDryRun, findings }: { readonly isDryRun: boolean; readonly findings: Findings }
): Promise<boolean> {
  const near = nearestDirectory(kafkaDirectory)
  await access(near, constants.W_OK).catch(() =>
    findings.obstacle(
      `This user cannot write to ${near}. Create ${gregorDirectoryOf(kafkaDirectory)} as an empty directory owned by the user that runs Kafka, and try again as that user`
    )
  )
  if (isDryRun) return (await stat(kafkaDirectory)).dev === (await stat(near)).dev
  const probe = join(near, `.lock.link-${process.pid}`)
  const isLinked = await link(join(kafkaDirectory, 'meta.properties'), probe).then(
    () => true,
    () => false
  )
  await rm(probe, { force: true })
  return isLinked
}

/**
 * BLOCK_BYTES is the minimum space that a file or directory occupies on disk. START_BYTES is the extra space that a
 * broker needs at startup.
 */
const BLOCK_BYTES = 4096
const START_BYTES = 16 * 1024 * 1024

export async function checkFreeSpace(node: KafkaNode, plans: readonly DirPlan[], findings: Findings): Promise<void> {
  const reserved = node.values['log.dir.reserved.bytes']
  const placed = await Promise.all(
    plans.map(async (plan) => ({ plan, device: (await stat(nearestDirectory(plan.path))).dev }))
  )
  for (const together of groupBy(placed, ({ device }) => device).values()) {
    const needed = together.reduce((sum, { plan }) => sum + bytesNeeded(plan), START_BYTES)
    const directories = together.map(({ plan }) => plan.path)
    const free = await nodeFileSystem.freeBytes(nearestDirectory(directories[0]!))
    const names = directories.map(gregorDirectoryOf).join(', ')
    const takesRecords = node.roles.broker && directories.some((directory) => node.logDirs.includes(directory))
    if (free < needed) {
      findings.obstacle(
        `There is not enough space for ${names}: ${sizeText(needed)} is needed, but the disk has ${sizeText(free)} free. ` +
          `Free some space, or make ${siblingDirectory(directories[0]!)} a symbolic link to an empty directory on another disk`
      )
    } else if (takesRecords && free - needed < reserved) {
      findings.note(
        `The disk that holds ${names} will have ${sizeText(free - needed)} free. With less than log.dir.reserved.bytes (${sizeText(reserved)}), ` +
          'Gregor rejects new records. Free some space before you start Gregor'
      )
    }
  }
}

/** Adds a note for anything that will be slow or that may surprise the operator. */
export async function noteCaveats(plans: readonly DirPlan[], findings: Findings): Promise<void> {
  for (const { path, target, canLink, logs } of plans) {
    if (target !== siblingDirectory(path)) {
      findings.note(
        `${path} is the root of a volume, so Gregor's data is in ${target}, which Kafka ignores. Keep that directory when you delete Kafka's files`
      )
    } else if (isVolumeRoot(resolve(path))) {
      findings.note(
        `${path} is the root of a volume, but Gregor's data is outside it, because ${target} exists. In a container, that directory must be a volume too`
      )
    }
    if (!canLink && logs.length > 0) {
      findings.note(
        `Cannot create hard links from ${path} to ${gregorDirectoryOf(path)}, which is on another file system or mount. All records are copied instead, which takes longer`
      )
    }
    const owner = (await stat(path)).uid
    if (owner === (process.getuid?.() ?? owner)) continue
    findings.note(
      `${path} is owned by user id ${owner}. Before starting Gregor as that user, run: chown -R ${owner} ${gregorDirectoryOf(path)}`
    )
  }
}

function bytesNeeded(plan: DirPlan): number {
  const { files, bytes } = totalOf(plan, 'copy')
  return bytes + BLOCK_BYTES * (files + plan.logs.length)
}
