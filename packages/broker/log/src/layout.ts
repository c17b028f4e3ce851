import { invariant } from '@gregor/base'

/** The file and directory names are the same as in Kafka, so that Kafka's tools can read the files. */
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
export const LOCK_FILE = '.lock'
/** The OS lock is taken on this file. The file is never removed. */
export const SYSTEM_LOCK_FILE = '.lock.system'
/** This file describes the process that holds the lock. It is used in error messages. */
export const LOCK_HOLDER_FILE = '.lock.holder'
export const RECOVERY_POINT_FILE = 'recovery-point-offset-checkpoint'
export const HIGH_WATERMARK_FILE = 'replication-offset-checkpoint'
export const LOG_START_FILE = 'log-start-offset-checkpoint'
export const CLEANER_OFFSET_FILE = 'cleaner-offset-checkpoint'
export const LEADER_EPOCH_FILE = 'leader-epoch-checkpoint'
/** A file in the directory of a log that is, or was, a mirror. */
export const MIRROR_HISTORY_FILE = 'mirror-history'
export const PARTITION_METADATA_FILE = 'partition.metadata'
/**
 * Lists the files that a log must have. Release 0.3.0 does not update it, but removes `.tmp` files when it opens a log.
 * The suffix therefore ensures that a downgrade cannot leave an outdated manifest behind.
 */
export const MANIFEST_FILE = 'manifest.tmp'
/** An operator creates this file in a log's directory to open the log once although segments are missing. */
export const ACCEPT_LOSS_FILE = 'accept-loss'
/** A file in a log's directory. It describes damage that was found while the log was open. */
export const DAMAGE_FILE = 'damaged.txt'
/** A subdirectory of a log dir. It holds the directories of the other brokers on this host. */
export const BROKERS_DIRECTORY = 'brokers'
/** This file in the metadata log directory lists which log dirs have been used and which have been offline. */
export const DIR_HISTORY_FILE = 'log-dirs-history'
/** A temporary file in a log dir. It shows whether the disk ignores case. */
export const CASE_PROBE_FILE = '.Case-Probe'
/** LevelDB locks this file while a process has the metadata log open. The file is in the metadata log directory. */
export const METADATA_LOG_LOCK = 'metadata/LOCK'

export const LOG_SUFFIX = '.log'
/** Suffix of a journal file in a log dir. The file is named after the sequence number of its first block. */
export const JOURNAL_SUFFIX = '.journal'
/** The name of a journal file that was released and is kept in the log dir for reuse. */
export const JOURNAL_SPARE_FILE = 'journal.spare'
export const OFFSET_INDEX_SUFFIX = '.index'
export const TIME_INDEX_SUFFIX = '.timeindex'
export const TRANSACTION_INDEX_SUFFIX = '.txnindex'
export const SNAPSHOT_SUFFIX = '.snapshot'
/** The suffix of a file that is no longer part of the log. The file is removed after a delay or at the next startup. */
export const DELETED_SUFFIX = '.deleted'
/** The suffix of a file that an unfinished compaction has produced. */
export const CLEANED_SUFFIX = '.cleaned'
/** The suffix of a completed compaction output. The file replaces the segment that has the same base name. */
export const SWAP_SUFFIX = '.swap'

const DELETED_DIRECTORY_SUFFIX = '-delete'
const STRAY_DIRECTORY_SUFFIX = '-stray'
const DAMAGED_DIRECTORY_SUFFIX = '-damaged'
const FUTURE_DIRECTORY_SUFFIX = '-future'
const LEGAL_TOPIC = /^[a-zA-Z0-9._-]+$/
const PARTITION_DIRECTORY = /^([a-zA-Z0-9._-]+)-(\d{1,10})$/
const RENAMED_DIRECTORY = /^.+\.[a-zA-Z0-9_-]+-(delete|stray|damaged)$/
const FUTURE_DIRECTORY = /^(.+-\d{1,10})\.[a-f0-9]{32}-future$/
const STRAY_DIRECTORY = /^(.+)\.[a-zA-Z0-9_-]+-stray$/
const ALIAS_DIRECTORY = /^([a-zA-Z0-9._-]+-\d{1,10})\.([a-f0-9]+)-case$/
const FILE_NAME_MAX = 255
/** The length of the unique id in the directory name of a future replica. */
const FUTURE_ID_LENGTH = 32

/** Returns `topic-partition`. The topic name is validated again here because it becomes part of a path. */
export function partitionDirectory(topic: string, partition: number): string {
  const legal = LEGAL_TOPIC.test(topic) && topic !== '.' && topic !== '..' && topic.length <= 249
  invariant(legal && Number.isInteger(partition) && partition >= 0, 'not a valid partition name', { topic, partition })
  return `${topic}-${partition}`
}

/** Parses the name of a partition directory. Returns undefined for any other directory. */
export function parsePartitionDirectory(
  name: string
): { readonly topic: string; readonly partition: number } | undefined {
  const match = PARTITION_DIRECTORY.exec(name)
  return match === null ? undefined : { topic: match[1]!, partition: Number(match[2]) }
}

/** Returns the new name for the directory of a deleted partition, truncated to the file name limit. */
export function deletedDirectory(directory: string, uniqueId: string): string {
  return renamedDirectory(directory, `.${uniqueId}${DELETED_DIRECTORY_SUFFIX}`)
}

/**
 * Returns the name for a stray directory. Such a directory holds records that the cluster has continued without: the
 * diverged end of a log, an outdated copy of a log, or a log that the metadata no longer assigns to this broker.
 */
export function strayDirectory(directory: string, uniqueId: string): string {
  return renamedDirectory(directory, `.${uniqueId}${STRAY_DIRECTORY_SUFFIX}`)
}

/** Returns the partition directory that a stray directory came from, or undefined for any other directory. */
export function parseStrayDirectory(name: string): string | undefined {
  return STRAY_DIRECTORY.exec(name)?.[1]
}

/**
 * Returns a name for a partition directory that stays unique if case is ignored, or undefined if that name would be too
 * long. The suffix has one bit for each character, which is set for a capital letter.
 */
export function aliasDirectory(directory: string): string | undefined {
  const capitals = Array.from(directory).reduceRight((bits, char) => bits * 2n + BigInt(/[A-Z]/.test(char)), 0n)
  const alias = `${directory}.${capitals.toString(16)}-case`
  return alias.length > FILE_NAME_MAX ? undefined : alias
}

/** Returns the partition directory that an alias stands for, or undefined for any other directory. */
export function parseAliasDirectory(name: string): string | undefined {
  const match = ALIAS_DIRECTORY.exec(name)
  if (match === null) return undefined
  const capitals = BigInt(`0x${match[2]}`)
  return match[1]!.replaceAll(/./g, (char, at: number) => ((capitals >> BigInt(at)) & 1n ? char.toUpperCase() : char))
}

/** Returns the new name for a damaged log's directory. The directory is kept until an operator removes it. */
export function damagedDirectory(directory: string, uniqueId: string): string {
  return renamedDirectory(directory, `.${uniqueId}${DAMAGED_DIRECTORY_SUFFIX}`)
}

/** Returns the name of the target directory for a move to another log dir. `uniqueId` is 32 hex digits. */
export function futureDirectory(directory: string, uniqueId: string): string {
  return `${directory}.${uniqueId}${FUTURE_DIRECTORY_SUFFIX}`
}

/** Whether a partition directory's name would become too long if the future-directory suffix were added. */
export function isTooLongToMove(directory: string): boolean {
  return futureDirectory(directory, 'x'.repeat(FUTURE_ID_LENGTH)).length > FILE_NAME_MAX
}

/** Returns the partition directory that a future directory belongs to, or undefined for any other directory. */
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

/** Parses the offset from a name that consists of twenty digits and `suffix`. Returns undefined for other names. */
export function parseOffsetFileName(name: string, suffix: string): number | undefined {
  if (name.length !== 20 + suffix.length || !name.endsWith(suffix)) return undefined
  const digits = name.slice(0, 20)
  return /^\d{20}$/.test(digits) ? Number(digits) : undefined
}
