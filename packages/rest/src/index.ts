import type { Route } from '@gregor/http'

export const restRoutes: readonly Route[] = []
export { writeRecords } from './writing/topic-writer.ts'
