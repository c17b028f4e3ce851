import type { Route } from '@gregor/http'

export const consoleRoutes: readonly Route[] = []
