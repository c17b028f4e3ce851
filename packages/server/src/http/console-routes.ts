import { consoleRoutes } from '@gregor/console-api'
import type { Route } from '@gregor/http'
import type { Wiring } from './wiring.ts'

export const routes: (wiring: Wiring) => readonly Route[] = () => consoleRoutes
