import { invariant } from '@gregor/base'

/** Names of files and folders, as in Kafka, so that its tools can read them. */
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
export const LOCK_FILE = '.lock'
/** The system's lock is on this file, which stays. */
export const SYSTEM_LOCK_FILE = '.lock.system'
/** The holder of the lock, for messages. */
export const LOCK_HOLDER_FILE = '.lock.holder'
export const RECOVERY_POINT_FILE = 'recovery-point-offset-checkpoint'
export const HIGH_WATERMARK_FILE = 'replication-offset-checkpoint'
export const LOG_START_FILE = 'log-start-offset-checkpoint'
export const CLEANER_OFFSET_FILE = 'cleaner-offset-checkpoint'
export const LEADER_EPOCH_FILE = 'leader-epoch-checkpoint'
export const PARTITION_METADATA_FILE = 'partition.metadata'
/** In a log's folder: describes damage that was found while the log was open. */
export const DAMAGE_FILE = 'damaged.txt'
/** In a log dir: the folders of other brokers of this host. */
export const BROKERS_DIRECTORY = 'brokers'
/** In the folder of the metadata log: which log dirs were used or offline. */
export const DIR_HISTORY_FILE = 'log-dirs-history'
/** Also there: the file that LevelDB locks while a process has the metadata log open. */
export const METADATA_LOG_LOCK = 'metadata/LOCK'

export const LOG_SUFFIX = '.log'
/** In a log dir: a file of its journal, named for the sequence of its first block. */
export const JOURNAL_SUFFIX = '.journal'
/** In a log dir: a released file of the journal, which the next one overwrites. */
export const JOURNAL_SPARE_FILE = 'journal.spare'
export const OFFSET_INDEX_SUFFIX = '.index'
export const TIME_INDEX_SUFFIX = '.timeindex'
export const TRANSACTION_INDEX_SUFFIX = '.txnindex'
export const SNAPSHOT_SUFFIX = '.snapshot'
/** A file that is no longer part of the log. It is removed after a delay, or at the next start. */
export const DELETED_SUFFIX = '.deleted'
/** The output of an unfinished compaction. */
export const CLEANED_SUFFIX = '.cleaned'
/** The output of a finished compaction: it replaces the file without the suffix. */
export const SWAP_SUFFIX = '.swap'

const DELETED_DIRECTORY_SUFFIX = '-delete'
const STRAY_DIRECTORY_SUFFIX = '-stray'
const DAMAGED_DIRECTORY_SUFFIX = '-damaged'
const FUTURE_DIRECTORY_SUFFIX = '-future'
const LEGAL_TOPIC = /^[a-zA-Z0-9._-]+$/
const PARTITION_DIRECTORY = /^([a-zA-Z0-9._-]+)-(\d{1,10})$/
const RENAMED_DIRECTORY = /^.+\.[a-zA-Z0-9_-]+-(delete|stray|damaged)$/
const FUTURE_DIRECTORY = /^(.+-\d{1,10})\.[a-f0-9]{32}-future$/
const FILE_NAME_MAX = 255
/** Of the id in the name of a future folder. */
const FUTURE_ID_LENGTH = 32

/** Returns `topic-partition`. Topic names are validated earlier, but nothing else may ever reach a path. */
export function partitionDirectory(topic: string, partition: number): string {
  const legal = LEGAL_TOPIC.test(topic) && topic !== '.' && topic !== '..' && topic.length <= 249
  invariant(legal && Number.isInteger(partition) && partition >= 0, 'not a valid partition name', { topic, partition })
  return `${topic}-${partition}`
}

/** The partition that a folder in a log dir holds; undefined for any other folder. */
export function parsePartitionDirectory(
  name: string
): { readonly topic: string; readonly partition: number } | undefined {
  const match = PARTITION_DIRECTORY.exec(name)
  return match === null ? undefined : { topic: match[1]!, partition: Number(match[2]) }
}

/** The new name of a folder whose partition is deleted, cut to the length that file systems allow. */
export function deletedDirectory(directory: string, uniqueId: string): string {
  return renamedDirectory(directory, `.${uniqueId}${DELETED_DIRECTORY_SUFFIX}`)
}

/** The new name of a folder that belongs to another topic of the same name, or is an outdated copy. */
export function strayDirectory(directory: string, uniqueId: string): string {
  return renamedDirectory(directory, `.${uniqueId}${STRAY_DIRECTORY_SUFFIX}`)
}

/** The new name of a folder whose log is damaged. It is kept until an operator removes it. */
export function damagedDirectory(directory: string, uniqueId: string): string {
  return renamedDirectory(directory, `.${uniqueId}${DAMAGED_DIRECTORY_SUFFIX}`)
}

/** The folder into which a partition's log is copied while it moves to another log dir. `uniqueId`: 32 hexadecimal digits. */
export function futureDirectory(directory: string, uniqueId: string): string {
  return `${directory}.${uniqueId}${FUTURE_DIRECTORY_SUFFIX}`
}

/** Whether a partition's folder has a name so long that there can be no future folder for it. */
export function isTooLongToMove(directory: string): boolean {
  return futureDirectory(directory, 'x'.repeat(FUTURE_ID_LENGTH)).length > FILE_NAME_MAX
}

/** The partition's folder whose log was being copied into a future folder; undefined for any other folder. */
export function parseFutureDirectory(name: string): string | undefined {
  const directory = FUTURE_DIRECTORY.exec(name)?.[1]
  return directory !== undefined && parsePartitionDirectory(directory) !== undefined ? directory : undefined
}

function renamedDirectory(directory: string, suffix: string): string {
  return directory.slice(0, FILE_NAME_MAX - suffix.length) + suffix
}

export function isDeletedDirectory(name: string): boolean {
  return RENAMED_DIRECTORY.test(name) && name.endsWith(DELETED_DIRECTORY_SUFFIX)
}

/** The offset has twenty digits, so that names sort by offset. */
export function offsetFileName(offset: number, suffix: string): string {
  return String(offset).padStart(20, '0') + suffix
}

/** The offset in a file's name when it is twenty digits and `suffix`; undefined otherwise. */
export function parseOffsetFileName(name: string, suffix: string): number | undefined {
  if (name.length !== 20 + suffix.length || !name.endsWith(suffix)) return undefined
  const digits = name.slice(0, 20)
  return /^\d{20}$/.test(digits) ? Number(digits) : undefined
}
