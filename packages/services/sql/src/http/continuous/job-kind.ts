import type { JobKind } from '@gregor/jobs'
import { entryFile } from '../../io/entry-files.ts'
import { tableHandlers } from '../table-handlers.ts'
import { runHandlers } from './run-handlers.ts'

export const sqlJobKind: JobKind = {
  entry: entryFile('query-task'),
  handlers: ({ node, owner }) => ({ ...tableHandlers(node, owner), ...runHandlers(node, owner) })
}
