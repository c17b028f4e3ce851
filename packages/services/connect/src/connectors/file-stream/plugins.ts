import type { Plugin } from '../../kit/index.ts'

export const fileStreamPlugins: readonly Plugin[] = []
