import { constants, existsSync } from 'node:fs'
import { access, link, readdir, rm, stat } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { groupBy, sizeText } from '@gregor/base'
import { nodeFileSystem } from '@gregor/log'
import type { Findings } from '../findings.ts'
import { CHECK_FILE, folderBeside, MARKER_FILE } from '../marker.ts'
import { type KafkaNode, kafkaFoldersOf } from '../node.ts'
import { type DirPlan, totalOf } from '../plan/plan-files.ts'
import { refuse } from '../refusal.ts'
import { gregorFolderOf, isVolumeRoot } from './gregor-folder.ts'
import { hasRun, kafkaLogEnd, readMarker } from './markers.ts'

/** What an empty folder of Gregor may have: from the file system, from locks, and from the write of a marker. */
export const isNoContent = (name: string): boolean =>
  name === 'lost+found' || name.startsWith('.lock') || name === `${MARKER_FILE}.tmp`

/**
 * What earlier tries have left. 'built' and 'in use' need nothing more. What is 'outdated' or 'unfinished' has no record of its own,
 * and is built again. So is what an earlier release has built without a check ('unchecked').
 */
export type EarlierTry = 'none' | 'unfinished' | 'outdated' | 'unchecked' | 'built' | 'in use'

/** Refuses when Gregor's folders have something that only they have. */
export async function findEarlierTry(node: KafkaNode): Promise<EarlierTry> {
  const targets = kafkaFoldersOf(node).map(gregorFolderOf)
  const markers = targets.map(readMarker)
  for (const target of targets.filter((folder, index) => markers[index] === undefined && existsSync(folder))) {
    if ((await readdir(target)).every(isNoContent)) continue
    refuse(`${target} is needed for Gregor's data, but contains other files. Move them elsewhere and try again`)
  }
  const origin = markers[0]?.origin
  const hasKafkaRun =
    origin !== undefined && (kafkaLogEnd(node.metadataDir) ?? origin.kafkaLogEnd) !== origin.kafkaLogEnd
  if (targets.some(hasRun)) {
    if (origin !== undefined && !hasKafkaRun) return 'in use'
    refuse(
      `Gregor has run on ${targets.filter(hasRun).join(', ')}${hasKafkaRun ? ', and Kafka has run since the last migration' : ''}. Records written only to Gregor would be lost. ` +
        "To start over from Kafka's data, delete Gregor's directories on all hosts first"
    )
  }
  if (hasKafkaRun) return 'outdated'
  if (markers.every((marker) => marker?.origin !== undefined))
    return existsSync(join(targets[0]!, CHECK_FILE)) ? 'built' : 'unchecked'
  return markers.every((marker) => marker === undefined) ? 'none' : 'unfinished'
}

/** The folder of Gregor if it is there, else the one in which it will be. */
function nearestFolder(kafkaFolder: string): string {
  const target = gregorFolderOf(kafkaFolder)
  return existsSync(target) ? target : dirname(target)
}

/**
 * Checks that Gregor's folder can be built, and finds out whether hard links reach it. Only a try tells of two mounts of one file
 * system, which a dry run does not make.
 */
export async function canLinkFrom(
  kafkaFolder: string,
  { isDryRun, findings }: { readonly isDryRun: boolean; readonly findings: Findings }
): Promise<boolean> {
  const near = nearestFolder(kafkaFolder)
  await access(near, constants.W_OK).catch(() =>
    findings.obstacle(
      `This user cannot write to ${near}. Create ${gregorFolderOf(kafkaFolder)} as an empty directory owned by the user that runs Kafka, and try again as that user`
    )
  )
  if (isDryRun) return (await stat(kafkaFolder)).dev === (await stat(near)).dev
  const probe = join(near, `.lock.link-${process.pid}`)
  const isLinked = await link(join(kafkaFolder, 'meta.properties'), probe).then(
    () => true,
    () => false
  )
  await rm(probe, { force: true })
  return isLinked
}

/** A file or folder takes at least this, and a broker needs some room to start. */
const BLOCK_BYTES = 4096
const START_BYTES = 16 * 1024 * 1024

/** Checks the room on each file system. */
export async function checkRoom(node: KafkaNode, plans: readonly DirPlan[], findings: Findings): Promise<void> {
  const reserved = node.values['log.dir.reserved.bytes']
  const placed = await Promise.all(
    plans.map(async (plan) => ({ plan, device: (await stat(nearestFolder(plan.path))).dev }))
  )
  for (const together of groupBy(placed, ({ device }) => device).values()) {
    const needed = together.reduce((sum, { plan }) => sum + bytesNeeded(plan), START_BYTES)
    const folders = together.map(({ plan }) => plan.path)
    const free = await nodeFileSystem.freeBytes(nearestFolder(folders[0]!))
    const names = folders.map(gregorFolderOf).join(', ')
    const takesRecords = node.roles.broker && folders.some((folder) => node.logDirs.includes(folder))
    if (free < needed) {
      findings.obstacle(
        `There is not enough space for ${names}: ${sizeText(needed)} is needed, but the disk has ${sizeText(free)} free. ` +
          `Free some space, or make ${folderBeside(folders[0]!)} a symbolic link to an empty directory on another disk`
      )
    } else if (takesRecords && free - needed < reserved) {
      findings.note(
        `The disk of ${names} will have ${sizeText(free - needed)} free. With less than log.dir.reserved.bytes (${sizeText(reserved)}), ` +
          'Gregor rejects new records. Free some space before starting it'
      )
    }
  }
}

/** Says what will be slow or surprising. */
export async function noteSurprises(plans: readonly DirPlan[], findings: Findings): Promise<void> {
  for (const { path, target, canLink, logs } of plans) {
    if (target !== folderBeside(path)) {
      findings.note(
        `${path} is the root of a volume, so Gregor's data is in ${target}, which Kafka ignores. Keep that directory when you delete Kafka's files`
      )
    } else if (isVolumeRoot(resolve(path))) {
      findings.note(
        `${path} is the root of a volume, but Gregor's data is outside it, because ${target} exists. In a container, that must be a volume too`
      )
    }
    if (!canLink && logs.length > 0) {
      findings.note(
        `Cannot create hard links from ${path} to ${gregorFolderOf(path)}, which is on another file system or mount. All records are copied instead, which takes longer`
      )
    }
    const owner = (await stat(path)).uid
    if (owner === (process.getuid?.() ?? owner)) continue
    findings.note(
      `${path} is owned by user id ${owner}. Before starting Gregor as that user, run: chown -R ${owner} ${gregorFolderOf(path)}`
    )
  }
}

function bytesNeeded(plan: DirPlan): number {
  const { files, bytes } = totalOf(plan, 'copy')
  return bytes + BLOCK_BYTES * (files + plan.logs.length)
}
