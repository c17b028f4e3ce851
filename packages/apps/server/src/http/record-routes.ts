import type { Route } from '@gregor/http'
import { restRoutes } from '@gregor/rest'
import { routes as balanceRoutes } from './balance-routes.ts'
import { routes as groupRoutes } from './group-routes.ts'
import { routes as linkRoutes } from './link-routes.ts'
import { routes as recoveryRoutes } from './recovery-routes.ts'
import { routes as shareRoutes } from './share-routes.ts'
import { routes as tierRoutes } from './tier-routes.ts'
import type { Wiring } from './wiring.ts'

export const routes = (wiring: Wiring): readonly Route[] => [
  ...restRoutes,
  ...groupRoutes(wiring),
  ...shareRoutes(wiring),
  ...balanceRoutes(wiring),
  ...tierRoutes(wiring),
  ...recoveryRoutes(wiring),
  ...linkRoutes(wiring)
]
