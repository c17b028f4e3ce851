import { join } from 'node:path'
import type { FileSystem, Logger } from '@gregor/base'
import { CorruptLogError } from '../errors.ts'
import { DAMAGE_FILE } from '../layout.ts'

/** Explains what happens to a damaged log and what an operator can do about it. */
export const DAMAGE_ADVICE =
  'The log stays closed to avoid silently losing acknowledged records. Once another broker leads the partition, the directory is renamed and the records are copied from the leader. If no other replica can become leader, restore the directory from a backup, or see docs/runbooks/log-failed.md. If there is no other replica, you can stop the broker and move the directory away to start with an empty log.'

export const missingSegment = (log: string, path: string): CorruptLogError =>
  new CorruptLogError(`the log ${log} is damaged: ${path} is missing. ${DAMAGE_ADVICE}`)

/**
 * Marks a log as damaged by writing a file to its directory. Without this file, a startup that checks only the tail of
 * the log would miss the damage. If the file cannot be written, the function logs a warning and does not reject.
 */
export async function markDamaged(
  services: { readonly fileSystem: FileSystem; readonly logger: Logger },
  directory: string,
  damage: CorruptLogError
): Promise<void> {
  try {
    await services.fileSystem.replaceFile(join(directory, DAMAGE_FILE), `${damage.message}\n`)
  } catch (error) {
    services.logger.warn({ folder: directory, error }, 'cannot mark a log as damaged')
  }
}

export async function checkNotMarked(
  services: { readonly fileSystem: FileSystem },
  directory: string,
  names: readonly string[]
): Promise<void> {
  if (!names.includes(DAMAGE_FILE)) return
  const path = join(directory, DAMAGE_FILE)
  const found = (await services.fileSystem.readFile(path)).toString().trim()
  throw new CorruptLogError(
    `${path} says: ${found} ${DAMAGE_ADVICE} To use the log despite the damage, remove that file and restart the broker.`
  )
}
