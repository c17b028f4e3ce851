import { restRoutes } from '@gregor/rest'
import type { Route } from '@gregor/http'
import type { Wiring } from './wiring.ts'

export const routes: (wiring: Wiring) => readonly Route[] = () => restRoutes
