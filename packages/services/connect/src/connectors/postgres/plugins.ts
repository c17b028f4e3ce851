import type { Plugin } from '../../kit/index.ts'

export const postgresPlugins: readonly Plugin[] = []
