import type { Route } from '@gregor/http'

export const registryRoutes: readonly Route[] = []
