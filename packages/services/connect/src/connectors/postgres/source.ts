import type { ConnectorContext, Source } from '../../kit/index.ts'
import { Capture } from './capture.ts'
import { quoted, select } from './catalog.ts'
import { withdrawUnwritable } from './follow/watcher.ts'
import { openSession } from './io/session.ts'
import { positionOf } from './position.ts'
import { commentOf, readPublication } from './publication.ts'
import { publicationNameOf, slotNameOf } from './settings.ts'
import { slotFigures } from './slot-figures.ts'
import { dropSlot, freeSlot, readSlot } from './slot.ts'
import { validate } from './validate.ts'

const IDLE_PAUSE_MS = 60_000

export const postgresSource: Source = {
  validate,
  cleanUp,
  deleteForm(config) {
    if (config.list('skipped.operations').includes('d')) return 'none'
    return config.boolean('tombstones.on.delete') ? 'tombstones' : 'events'
  },
  async measure(context, offsets) {
    const { config, clock } = context
    const database = await openSession(context)
    const slot = await withdrawUnwritable(database, config)
      .then(() => readSlot(database, config))
      .finally(() => database.close())
    return slotFigures(slot, positionOf(config, offsets)?.history?.readUntilMs, clock.wallMs())
  },
  async *read(context, offsets) {
    try {
      yield* new Capture(context).run(offsets)
      while (!context.stopping.aborted) await context.pause(IDLE_PAUSE_MS, context.stopping)
    } catch (error) {
      // Stopping closes the connections, which makes the current statement fail.
      if (!context.stopping.aborted) throw error
    }
  }
}

async function cleanUp(context: ConnectorContext): Promise<string> {
  const { config } = context
  const database = await openSession(context)
  try {
    const slot = await freeSlot(database, context)
    if (slot) await dropSlot(database, config)
    const outcome = `The replication slot ${slotNameOf(config)} ${slot ? 'was dropped' : 'does not exist'}.`
    const publication = await readPublication(database, config)
    if (publication?.comment !== commentOf(config)) return outcome
    const name = publicationNameOf(config)
    const others = await select(
      database,
      'SELECT slot_name FROM pg_replication_slots WHERE database = current_database()'
    )
    if (others.length > 0 && (publication.hasAllTables || name === 'dbz_publication'))
      return `${outcome} The publication ${name} was kept, because other slots may use it.`
    await database.rows(`DROP PUBLICATION ${quoted(name)}`)
    return `${outcome} The publication ${name} was dropped.`
  } finally {
    database.close()
  }
}
