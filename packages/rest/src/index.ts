import type { Route } from '@gregor/http'

export const restRoutes: readonly Route[] = []
