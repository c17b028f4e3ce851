import type { Plugin } from '../../kit/index.ts'

export const fileSinkPlugins: readonly Plugin[] = []
