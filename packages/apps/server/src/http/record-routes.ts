import type { Route } from '@gregor/http'
import { restRoutes } from '@gregor/rest'
import { routes as linkRoutes } from './link-routes.ts'
import { routes as recoveryRoutes } from './recovery-routes.ts'
import { routes as shareRoutes } from './share-routes.ts'
import { routes as tierRoutes } from './tier-routes.ts'
import type { Wiring } from './wiring.ts'

export const routes = (wiring: Wiring): readonly Route[] => [
  ...restRoutes,
  ...shareRoutes(wiring),
  ...tierRoutes(wiring),
  ...recoveryRoutes(wiring),
  ...linkRoutes(wiring)
]
