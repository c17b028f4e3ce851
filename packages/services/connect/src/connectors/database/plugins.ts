import type { Plugin } from '../../kit/index.ts'

export const databasePlugins: readonly Plugin[] = []
