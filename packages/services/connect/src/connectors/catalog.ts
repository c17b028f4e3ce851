import type { Plugin } from '../kit/index.ts'
import { databasePlugins } from './database/plugins.ts'
import { fileSinkPlugins } from './file-sink/plugins.ts'
import { fileSourcePlugins } from './file-source/plugins.ts'
import { fileStreamPlugins } from './file-stream/plugins.ts'
import { postgresPlugins } from './postgres/plugins.ts'
import { webhookPlugins } from './webhook/plugins.ts'

/** The built-in connectors. */
export const plugins: readonly Plugin[] = [
  ...postgresPlugins,
  ...databasePlugins,
  ...fileSourcePlugins,
  ...fileSinkPlugins,
  ...fileStreamPlugins,
  ...webhookPlugins
]
