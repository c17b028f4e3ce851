import { fieldOf } from '@gregor/data'
import { TableError } from '../../../kit/index.ts'
import { Alterations } from '../evolution/alterations.ts'
import { isRetyped } from '../evolution/follow-columns.ts'
import { lastRecordsOf, type Removal } from './read-records.ts'
import { keyOfRead, rewrite } from './rewrite.ts'
import { Sweep } from './sweep.ts'

/**
 * Makes a table equal to a read and the changes since. Returns why it may still have other rows, if the config or the
 * table's other sources rule out their removal. Throws if the user has something to repair.
 */
export async function applyRead(given: Removal): Promise<string | undefined> {
  const { database, memory, read, settings, turns } = given
  const { topic, range } = read
  const isDeferred = memory.all('deferred', topic).length > 0
  const isNewTopic = range.starts.every((offset) => offset === 0)
  if (!isDeferred && isNewTopic && memory.all('began').some(({ topicId }) => topicId === read.topicId)) return undefined
  if (range.topicId !== read.topicId) {
    const reason = `its snapshot was not written to ${topic} itself, but copied there or spread over several topics.`
    if (isDeferred) throw new TableError(reason)
    return reason
  }
  const refusal = await refusalOf(given)
  if (refusal !== undefined && !isDeferred)
    return isNewTopic && memory.all('earlier').length === 0 && !isRecreated(given) ? undefined : refusal
  const key = await keyFor(given)
  // A key of another type is in another partition, so an old record may have overwritten a new one.
  const hasMoved =
    range.starts.length > 1 &&
    memory.all('column', topic).some((one) => key.includes(one.name) && isRetyped(memory, one))
  const isRewritten = isDeferred || (hasMoved && settings.insertMode === 'upsert')
  if (isRewritten) {
    await turns.alone(() => memory.add([{ kind: 'deferred', topic }]).then(() => turns.version++))
    await rewrite(given, key)
  }
  if (key.length === 0) {
    if (isRewritten) return range.isComplete ? undefined : INCOMPLETE
    // The tasks have already emptied the table, unless it has other sources.
    const isEmptied =
      !memory.isShared(topic) && (isNewTopic || (settings.onTruncate === 'apply' && range.starts.length === 1))
    return isEmptied || (isNewTopic && memory.isShared(topic)) ? undefined : memory.foreignRows(read, database)
  }
  const table = (await database.describe(given.table.name)) ?? given.table
  return refusal ?? new Sweep({ ...given, table }, key).run()
}

const INCOMPLETE = 'its last snapshot left out rows that were bad records.'

const isRecreated = ({ memory, read }: Removal): boolean =>
  memory.all('writer', read.topic).some(({ topicId }) => topicId !== read.topicId)

async function refusalOf(removal: Removal): Promise<string | undefined> {
  const { settings, read } = removal
  if (!read.range.isComplete) return INCOMPLETE
  if (settings.removesRows || (settings.onTruncate === 'apply' && (await isTruncate(removal)))) return undefined
  return settings.onDelete === 'apply' ? 'truncate.enabled is false.' : 'delete.enabled is not true.'
}

const isTruncate = async (removal: Removal): Promise<boolean> =>
  (await lastRecordsOf(removal)).some(({ valueSchema, value }) => fieldOf(valueSchema, value, 'op')?.value === 't')

/** Returns no columns for a table without a key. */
async function keyFor(removal: Removal): Promise<readonly string[]> {
  const { database, memory, read, settings, table } = removal
  if (settings.keyMode === 'none') return []
  const known = memory.all('key', read.topic)
  if (known.length === 1) return known[0]!.names
  const key = await keyOfRead(removal)
  if (key !== undefined) return key
  const { primaryKey } = await Alterations.of(database, table.name)
  return primaryKey.length > 0 ? primaryKey : (table.uniqueKeys[0] ?? [])
}
