import type { Settings } from '../connectors/database/config/settings.ts'
import type { Database } from '../connectors/database/database.ts'
import type { Database as Session } from '../connectors/postgres/catalog.ts'
import type { Topics } from '../connectors/postgres/follow/topics.ts'
import type { GoneTable } from '../connectors/postgres/reads/gone-tables.ts'
import type { Config } from '../kit/index.ts'

/** It describes columns in the sink's terms. */
export type SourceDatabase = Session & Pick<Database, 'describe' | 'literal' | 'quote'>

export interface OpenSource {
  readonly name: string
  readonly config: Config
  readonly database: SourceDatabase
  readonly topics: Topics
  readonly gone: readonly GoneTable[]
  /** The tables of other sources are listed only to find the targets that several tables share. */
  readonly isChosen: boolean
}

export interface OpenSink {
  readonly name: string
  readonly config: Config
  readonly settings: Settings
  readonly database: Database
}
