import type { Route } from '@gregor/http'
import { accessRoutes } from './access/index.ts'
import { groupsRoutes } from './groups/index.ts'
import { transactionsRoutes } from './transactions/index.ts'

export const consoleRoutes: readonly Route[] = [...groupsRoutes, ...transactionsRoutes, ...accessRoutes]
